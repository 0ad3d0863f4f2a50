namespace Netcd.Store.Checkpoints;

/// <summary>Is told what happens to checkpoints. Any thread may call it.</summary>
public interface ICheckpointLog
{
    /// <summary>A start has loaded a checkpoint, and has added the later records from the database.</summary>
    void Loaded(string path, long revision, long laterRecords);

    /// <summary>A start scans a database that is large enough for a checkpoint.</summary>
    void NotLoaded(string reason);

    void Written(string path, long revision, long bytes, TimeSpan took);

    void NotWritten(Exception problem);

    /// <summary>The check has given up, because writes need the pages that it kept.</summary>
    void CheckPostponed(TimeSpan wait);

    /// <summary>The check that follows <see cref="Loaded"/> has found no damage.</summary>
    /// <param name="bytes">What it has read.</param>
    /// <param name="hasComparedKeys">False if a compaction has overtaken it, so that it checked only the pages.</param>
    /// <param name="took">Its duration.</param>
    void Checked(long bytes, bool hasComparedKeys, TimeSpan took);
}
