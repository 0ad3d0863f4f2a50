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

    /// <summary>The check that follows <see cref="Loaded"/> has found no damage.</summary>
    void Checked(long bytes, TimeSpan took);
}
