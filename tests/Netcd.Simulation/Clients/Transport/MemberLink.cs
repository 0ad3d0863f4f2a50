using System.Net;
using Netcd.Grpc;
using Netcd.Grpc.Counting;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Clients.Transport;

/// <summary>The clients' connections to one process of a member, and what that process has applied.</summary>
internal sealed class MemberLink
{
    private readonly Dictionary<(string Name, bool HasToken), PeerIdentity> _peers = [];
    private int _lastApplied;

    public MemberLink(MemberRun run)
    {
        Run = run;
        Id = run.Member.Id.Value;
        _lastApplied = (int)run.Member.Store.Backend.ConsistentIndex.Value;
        SkippedThrough = _lastApplied;
        run.Closing += () => Exchanges.ToList().ForEach(static exchange => exchange.Close());
    }

    public MemberRun Run { get; }

    public string Name => Run.Machine.Name;

    public ulong Id { get; }

    /// <summary>The calls that are open in the member.</summary>
    public List<ISimCall> Exchanges { get; } = [];

    /// <summary>The calls for which clients wait.</summary>
    public List<ClientCall> Awaited { get; } = [];

    /// <summary>Calls during which the member has known no leader so far.</summary>
    public List<ClientCall> Leaderless { get; } = [];

    public int AppliedIndex => (int)Run.Member.AppliedIndex.Value;

    /// <summary>The last entry that the store shows, or that this process has begun to apply.</summary>
    public int StoredIndex => Math.Max(_lastApplied, (int)Run.Member.Store.Backend.ConsistentIndex.Value);

    /// <summary>The room below the quota. Changes that are not in the file yet fill its free pages first.</summary>
    public long FreeBytes => Run.Member.Quota.LimitBytes - Run.Member.Store.Backend.SizeBytes - Growth(Run.Member.Store.Backend);

    /// <summary>The <see cref="FreeBytes"/> just before each entry that this process has applied.</summary>
    public Dictionary<int, long> FreeBytesBefore { get; } = [];

    private int SkippedThrough { get; set; }

    /// <summary>Whether the effects of an entry after this one came from a file or a snapshot, instead of being applied.</summary>
    public bool HasSkippedAfter(int index) =>
        SkippedThrough > index || (int)Run.Member.Store.Backend.ConsistentIndex.Value > _lastApplied;

    /// <summary>The connections that callers have opened.</summary>
    public IEnumerable<ConnectionUsage> Connections => _peers.Values.Select(static peer => peer.Usage);

    /// <summary>Each user has one connection with its certificate, and one for its tokens.</summary>
    public PeerIdentity PeerOf(SimCaller caller)
    {
        if (!_peers.TryGetValue((caller.Name, caller.Token is not null), out var peer))
        {
            var usage = new ConnectionUsage { Address = new IPEndPoint(IPAddress.Loopback, _peers.Count + 1), Certificate = caller.Peer.CommonName };
            _peers[(caller.Name, caller.Token is not null)] = peer = caller.Peer with { Usage = usage };
            Run.Api.Connections.Add(usage);
        }

        return peer;
    }

    public static long Growth(Store.Storage.Backend backend) =>
        Math.Max(0, backend.DirtyBytes - (backend.SizeBytes - backend.SizeInUseBytes));

    public void OnApplying(int index)
    {
        FreeBytesBefore[index] = FreeBytes;
        SkippedThrough = index > _lastApplied + 1 ? index - 1 : SkippedThrough;
        _lastApplied = Math.Max(_lastApplied, index);
    }
}
