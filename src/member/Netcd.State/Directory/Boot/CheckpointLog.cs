using Netcd.Base;
using Netcd.Store.Checkpoints;

namespace Netcd.State.Directory.Boot;

/// <summary>The log lines about checkpoints of the index.</summary>
internal sealed class CheckpointLog(IMemberLog log) : ICheckpointLog
{
    public void Loaded(string path, long revision, long laterRecords) => log.Log(
        RaftLogLevel.Information,
        "loaded the index from its checkpoint",
        ("path", path),
        ("revision", revision),
        ("later-records", laterRecords));

    public void NotLoaded(string reason) => log.Log(
        RaftLogLevel.Information, "no usable checkpoint of the index; scanning the database", ("reason", reason));

    public void Written(string path, long revision, long bytes, TimeSpan took) => log.Log(
        RaftLogLevel.Information,
        "saved a checkpoint of the index",
        ("path", path),
        ("revision", revision),
        ("bytes", bytes),
        ("took", took));

    public void NotWritten(Exception problem) => log.Log(
        RaftLogLevel.Warning,
        "failed to save a checkpoint of the index; the next start may be slower",
        ("error", problem.Message));

    public void CheckPostponed(TimeSpan wait, IOException? failure) => log.Log(
        RaftLogLevel.Warning,
        "postponed the background check of the database, which "
        + (failure is null ? "is near its quota" : $"has failed: {failure.Message}"),
        ("retry-in", wait));

    public void Checked(long bytes, bool hasComparedKeys, TimeSpan took) => log.Log(
        RaftLogLevel.Information,
        "checked the database in the background",
        ("bytes", bytes),
        ("compared-with-index", hasComparedKeys),
        ("took", took));
}
