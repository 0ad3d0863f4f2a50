using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Loops.Shared;

/// <summary>
/// Knows up to which entry the leader's log may revoke a lease. A follower can acknowledge a revocation before the
/// leader has applied it, so a renewal, an expiry or a checkpoint must wait for that entry. The raft loop writes, and
/// any thread reads.
/// </summary>
/// <remarks>
/// Entries of earlier terms need not be noted, because a lessor renews only after it has applied them all.
/// </remarks>
internal sealed class LoggedRevocations
{
    private readonly Lock _lock = new();
    private readonly Dictionary<LeaseId, LogIndex> _last = [];

    // The noted entries in order, which only the raft loop uses, and the last of those that it has dropped.
    private readonly Queue<(LeaseId Lease, LogIndex Index)> _noted = new();
    private LogIndex _dropped;

    /// <summary>Notes the leader's new entries before any other member gets them, and drops the applied ones.</summary>
    internal void Note(ReadOnlySpan<Entry> entries, LogIndex applied)
    {
        while (_noted.TryPeek(out var oldest) && oldest.Index <= applied)
        {
            lock (_lock)
            {
                _dropped = _noted.Dequeue().Index;
                if (_last[oldest.Lease] == oldest.Index)
                {
                    _last.Remove(oldest.Lease);
                }
            }
        }

        foreach (ref readonly var entry in entries)
        {
            if (entry.Type == EntryType.Normal
                && InternalRequestView.KindOf(entry.Data.Span) == InternalRequestKind.LeaseRevoke)
            {
                var lease = LeaseIn(entry.Data.Span);
                _noted.Enqueue((lease, entry.Index));
                lock (_lock)
                {
                    _last[lease] = entry.Index;
                }
            }
        }
    }

    /// <summary>Called when this member begins to lead, because entries of its earlier terms may be gone.</summary>
    internal void Clear()
    {
        lock (_lock)
        {
            _last.Clear();
            _noted.Clear();
        }
    }

    /// <summary>Returns an index after which no noted entry revokes the lease.</summary>
    internal LogIndex LastFor(LeaseId lease)
    {
        lock (_lock)
        {
            return _last.GetValueOrDefault(lease, _dropped);
        }
    }

    private static LeaseId LeaseIn(ReadOnlySpan<byte> data)
    {
        try
        {
            return LeaseIdRequest.Parse(InternalRequestView.Parse(data).Message);
        }
        catch (ProtoException)
        {
            // The applier reports the damage.
            return LeaseId.None;
        }
    }
}
