namespace Netcd.Inspect.Cluster.Audit;

/// <summary>Where earlier values of an object can still be read.</summary>
[Flags]
public enum CopyPlaces
{
    None = 0,
    OlderRevisions = 1,

    /// <summary>Free pages of the database, and the unused parts of its other pages.</summary>
    UnusedPages = 2,
    Log = 4,
    LeftoverFiles = 8,

    /// <summary>Files of a continuous backup outside the history that is read.</summary>
    BackupFiles = 16,
}
