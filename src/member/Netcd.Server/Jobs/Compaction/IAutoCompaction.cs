namespace Netcd.Server.Jobs.Compaction;

/// <summary>Determines when to compact, and up to which revision.</summary>
internal interface IAutoCompaction
{
    /// <summary>Time between two checks.</summary>
    TimeSpan Interval { get; }

    /// <summary>Its name in log lines.</summary>
    string Name { get; }

    /// <summary>A field for its log lines.</summary>
    (string Key, object? Value) Retention { get; }

    /// <summary>Returns the revision to compact at a time since the start, or null if no compaction is due.</summary>
    long? Due(long revision, TimeSpan now);

    /// <summary>Notes that a revision was compacted, by this member or another.</summary>
    void Done(long compacted, TimeSpan now);

    /// <summary>Notes the revision at the end of a check. The next check comes after the interval.</summary>
    void Note(long revision);
}
