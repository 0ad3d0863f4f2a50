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

    /// <summary>The check has given up, because a read has failed or writes need the pages that it kept.</summary>
    void CheckPostponed(TimeSpan wait, IOException? failure);

    /// <summary>A check of the whole database has found no new damage.</summary>
    /// <param name="bytes">What it has read.</param>
    /// <param name="hasComparedKeys">Whether it has also compared the keys with those of a checkpoint.</param>
    /// <param name="took">Its duration.</param>
    void Checked(long bytes, bool hasComparedKeys, TimeSpan took);
}
