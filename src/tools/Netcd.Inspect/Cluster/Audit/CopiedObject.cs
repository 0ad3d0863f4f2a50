namespace Netcd.Inspect.Cluster.Audit;

/// <summary>A secret or a config map of which earlier values can be read.</summary>
public sealed record CopiedObject(bool IsSecret, string Namespace, string Name)
{
    private static readonly (CopyPlaces Place, string Text)[] Texts =
    [
        (CopyPlaces.OlderRevisions, "older revisions"), (CopyPlaces.UnusedPages, "unused pages"),
        (CopyPlaces.Log, "the log"), (CopyPlaces.LeftoverFiles, "leftover files"),
        (CopyPlaces.BackupFiles, "other moments of the backup"),
    ];

    public CopyPlaces Places { get; set; }

    public string Type { get; set; } = "";

    /// <summary>The entries of all its copies.</summary>
    public SortedSet<string> Entries { get; } = new(StringComparer.Ordinal);

    public string PlaceText =>
        string.Join(", ", Texts.Where(one => Places.HasFlag(one.Place)).Select(static one => one.Text));
}
