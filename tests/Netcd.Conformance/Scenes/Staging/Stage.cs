using System.Collections.Concurrent;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Cluster.Partitions;
using Netcd.Conformance.Disks;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Scenes.Supervisors;
using Netcd.TestKit;

namespace Netcd.Conformance.Scenes.Staging;

/// <summary>
/// A cluster under its supervisor, whose processes, network and disks can be disturbed. Disposing removes everything.
/// </summary>
internal sealed class Stage : IAsyncDisposable
{
    // Enough for two log segments and a database.
    private const long DiskBytes = 400 * SmallDisk.Megabyte;

    private readonly TemporaryDirectory _directory = new();
    private readonly List<SmallDisk> _disks = [];
    private readonly ConcurrentDictionary<ManagedMember, Service> _services = new();
    private readonly ConcurrentDictionary<ManagedMember, bool> _excused = new();
    private readonly Dictionary<ManagedMember, DiskState> _diskStates = [];
    private readonly Lock _diskLock = new();
    private volatile ManagedMember[] _members = [];
    private DiskGate? _gate;
    private EtcdCluster? _cluster;
    private NamespaceNetwork? _network;
    private int _failedCommands;

    private Stage(FaultScene scene, IReadOnlyList<ServerKind> kinds) => (Scene, Kinds) = (scene, kinds);

    public FaultScene Scene { get; }

    /// <summary>The programs that are judged, by the number of the member.</summary>
    public IReadOnlyList<ServerKind> Kinds { get; }

    public EtcdCluster Cluster => _cluster!; // Set before this object is returned.

    public NamespaceNetwork Network => _network!; // Set before this object is returned.

    /// <summary>The members that have not been removed.</summary>
    public IReadOnlyList<ManagedMember> Members => _members;

    /// <summary>The members that should serve again after the faults.</summary>
    public IEnumerable<ManagedMember> Awaited => _members.Where(member => !_excused.ContainsKey(member));

    /// <summary>The first members, in the order that the seed gives them. The first one leads when the faults begin.</summary>
    public IReadOnlyList<ManagedMember> Roles { get; private set; } = [];

    /// <summary>The services of all members, also of removed ones.</summary>
    public IEnumerable<Service> Services => _services.Values.OrderBy(static service => service.Member.Name, StringComparer.Ordinal);

    /// <summary>The password of root; null while auth is off.</summary>
    public string? Password { get; set; }

    /// <summary>Whether the clients begin no reads and writes just now.</summary>
    public bool IsQuiet { get; set; }

    /// <summary>Whether a member has answered with a damaged value.</summary>
    public bool HasServedDamage { get; set; }

    /// <summary>The size of the values that a fault has written steadily.</summary>
    public long BulkBytes { get; set; }

    /// <summary>How many commands of the operator have failed for good.</summary>
    public int FailedCommands => _failedCommands;

    public static async Task<Stage> StartAsync(FaultScene scene, IReadOnlyList<ServerKind> kinds)
    {
        var stage = new Stage(scene, kinds);
        try
        {
            await stage.StartMembersAsync();
            return stage;
        }
        catch
        {
            await stage.DisposeAsync();
            throw;
        }
    }

    /// <summary>The number of a member in the network.</summary>
    public static int NumberOf(ManagedMember member) => int.Parse(member.Name[1..]);

    public Service ServiceOf(ManagedMember member) => _services[member];

    public SmallDisk DiskOf(ManagedMember member) => _disks[NumberOf(member) - 1];

    public string PathOf(string name) => _directory.File(name);

    /// <summary>Does not wait for this member after the faults. It still counts for the health at the end.</summary>
    public void Excuse(ManagedMember member) => _excused[member] = true;

    public void CountFailedCommand() => Interlocked.Increment(ref _failedCommands);

    /// <summary>Sets the state of members' disks, which also holds for their later processes.</summary>
    public void SetDisks(IEnumerable<ManagedMember> members, DiskState state)
    {
        lock (_diskLock)
        {
            foreach (var member in members)
            {
                _diskStates[member] = state;
                ApplyDiskState(member);
            }
        }
    }

    /// <summary>Starts a member that the cluster has accepted.</summary>
    public void Join(ManagedMember member)
    {
        _members = [.. _members, member];
        member.InitialCluster = string.Join(',', _members.Select(static one => $"{one.Name}={one.PeerUrl}"));
        member.JoinsExisting = true;
        Supervise(member);
    }

    /// <summary>Stops a member that the cluster has removed.</summary>
    public Task DropAsync(ManagedMember member)
    {
        _members = [.. _members.Where(other => other != member)];
        return ServiceOf(member).HoldAsync(isOrderly: false);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await Task.WhenAll(_services.Values.Select(static service => service.DisposeAsync().AsTask()));
        }
        finally
        {
            _gate?.Dispose();
            foreach (var part in new IAsyncDisposable?[] { _cluster, _network }.Concat(_disks))
            {
                await (part?.DisposeAsync() ?? ValueTask.CompletedTask);
            }

            _directory.Dispose();
        }
    }

    private void ApplyDiskState(ManagedMember member)
    {
        lock (_diskLock)
        {
            if (_diskStates.TryGetValue(member, out var state))
            {
                Assert.NotNull(_gate);
                Action<ManagedMember> apply = state switch { DiskState.Stalled => one => _gate.Stall(one), DiskState.Failing => _gate.Fail, _ => _gate.Resume };
                apply(member);
            }
        }
    }

    private void Supervise(ManagedMember member)
    {
        _services[member] = new Service(member, Scene.Supervisor, () => _members.TakeWhile(other => other != member), () => ApplyDiskState(member));
        _services[member].Start();
    }

    private async Task StartMembersAsync()
    {
        var faults = Scene.Faults;
        var hosts = Kinds.Count + faults.Sum(static fault => fault.NewMembers);
        _network = await NamespaceNetwork.CreateAsync(hosts);
        for (var number = 1; faults.Any(static fault => fault.NeedsOwnDisks) && number <= hosts; number++)
        {
            _disks.Add(await SmallDisk.Ext4Async(PathOf($"disk{number}"), DiskBytes));
        }

        _gate = faults.Any(static fault => fault.NeedsGate) ? new DiskGate(PathOf("gate")) : null;
        var first = faults.Any(static fault => fault.StartsAsGo) ? [.. Kinds.Select(static _ => ServerKind.Go)] : Kinds.ToArray();
        _cluster = await EtcdCluster.StartAsync(new ClusterOptions(first)
        {
            Network = _network,
            Flags = [.. faults.SelectMany(fault => fault.Flags(this))],
            FlagsOf = number =>
            [
                $"--listen-metrics-urls=http://{_network.HostOf(number)}:{Supervisor.ProbePort}",
                .. faults.Where(_ => first[(number - 1) % first.Length] == ServerKind.Netcd).SelectMany(fault => fault.NetcdFlags(this)),
            ],
            Runner = [.. _gate?.Runner ?? [], .. faults.SelectMany(static fault => fault.Runner)],
            DataDirectoryOf = _disks.Count > 0 ? number => _disks[number - 1].File("data") : null,
        });
        _members = [.. _cluster.Members];
        Roles = [.. Scene.DrawRoles().Select(index => _members[index])];
        Array.ForEach(_members, Supervise);
        await _cluster.MoveLeaderAsync(Roles[0]);
    }
}
