using Netcd.Base.TestBuilds;

namespace Netcd.Server.Jobs.Compaction;

/// <summary>
/// Keeps a number of revisions; checks every five minutes. Source: server/etcdserver/api/v3compactor/revision.go.
/// </summary>
internal sealed class RevisionCompaction(long kept) : IAutoCompaction
{
    private long _lastCompacted;

    public TimeSpan Interval =>
        TimeSpan.FromMilliseconds(Knob.Of(5 * 60_000, least: 200, name: "RevisionCompactionMilliseconds"));

    public string Name => "revision";

    public (string Key, object? Value) Retention => ("revision-compaction-retention", kept);

    public long? Due(long revision, TimeSpan now) =>
        revision - kept is > 0 and var due && due != _lastCompacted ? due : null;

    public void Done(long compacted, TimeSpan now) => _lastCompacted = compacted;

    public void Note(long revision)
    {
        // The kept revisions are counted from the current one, so nothing is recorded.
    }
}
