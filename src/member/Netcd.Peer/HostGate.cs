using System.Diagnostics.CodeAnalysis;
using Netcd.Base;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;

namespace Netcd.Peer;

/// <summary>
/// Controls the calls into the member, which are possible from its start to its stop. <see cref="Close"/> waits for
/// calls in progress, so that there are none after it; they never take long. Thread safe.
/// </summary>
internal sealed class HostGate
{
    private IPeerHost? _host;

    // Number of calls in progress. Changed by any thread, with interlocked operations.
    private int _inside;
    private volatile bool _closed;

    /// <summary>The member; null before it has started. Its ids may be read at any time.</summary>
    public IPeerHost? Host => Volatile.Read(ref _host);

    /// <summary>Whether calls reach the member.</summary>
    public bool IsOpen => !_closed && Host is not null;

    public void Open(IPeerHost host)
    {
        Invariant.Check(Host is null);
        Volatile.Write(ref _host, host);
    }

    public void Close()
    {
        _closed = true;
        Interlocked.MemoryBarrier();
        var spin = default(SpinWait);
        while (Volatile.Read(ref _inside) != 0)
        {
            spin.SpinOnce();
        }
    }

    /// <summary>
    /// Passes a message to raft. Refused if the member does not run, or if members only send this kind to themselves.
    /// </summary>
    public PeerMessageResult Receive(Message message)
    {
        if (MessageTypes.IsLocal(message.Type) || !TryEnter(out var host))
        {
            return PeerMessageResult.Refused;
        }

        try
        {
            return host.Receive(message);
        }
        finally
        {
            Leave();
        }
    }

    public void ReportUnreachable(MemberId id) => Tell(id, static (host, id) => host.ReportUnreachable(id));

    public void ReportDisconnected(MemberId id) => Tell(id, static (host, id) => host.ReportDisconnected(id));

    public void ReportRemovedFromCluster(MemberId by) =>
        Tell(by, static (host, by) => host.ReportRemovedFromCluster(by));

    public void ReportRejectedDatabase() => Tell(MemberId.None, static (host, _) => host.ReportRejectedDatabase());

    public void ReportSnapshot(MemberId id, SnapshotDelivery status) => Tell(
        (id, status), static (host, report) => host.ReportSnapshot(report.id, report.status));

    /// <summary>Returns null if the member does not run.</summary>
    /// <exception cref="IOException">The file cannot be created.</exception>
    public IncomingSnapshot? OpenIncomingSnapshot(LogIndex index)
    {
        if (!TryEnter(out var host))
        {
            return null;
        }

        try
        {
            return host.OpenIncomingSnapshot(index);
        }
        finally
        {
            Leave();
        }
    }

    private void Tell<T>(T what, Action<IPeerHost, T> tell)
    {
        if (TryEnter(out var host))
        {
            try
            {
                tell(host, what);
            }
            finally
            {
                Leave();
            }
        }
    }

    // Count first, then check: Close waits for all calls that found the gate open.
    private bool TryEnter([NotNullWhen(true)] out IPeerHost? host)
    {
        Interlocked.Increment(ref _inside);
        host = Host;
        if (!_closed && host is not null)
        {
            return true;
        }

        Leave();
        return false;
    }

    private void Leave() => Interlocked.Decrement(ref _inside);
}
