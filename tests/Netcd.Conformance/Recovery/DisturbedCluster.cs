using System.Globalization;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Cluster.Partitions;
using Netcd.Conformance.Disks;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Recovery;

/// <summary>
/// A cluster of three members whose network and, optionally, disks can be disturbed. Disposing removes everything.
/// </summary>
internal sealed class DisturbedCluster : IAsyncDisposable
{
    public const int Size = 3;

    private readonly List<SmallDisk> _disks = [];
    private readonly List<ManagedMember> _killed = [];
    private readonly TemporaryDirectory _directory = new();
    private readonly CancellationTokenSource _workEnd = new();
    private readonly List<Task> _work = [];
    private EtcdCluster? _cluster;
    private NamespaceNetwork? _network;

    private DisturbedCluster() => Gate = new DiskGate(_directory.File("gate"));

    public EtcdCluster Cluster => _cluster!; // Set before this object is returned.

    public NamespaceNetwork Network => _network!; // Set before this object is returned.

    public IReadOnlyList<SmallDisk> Disks => _disks;

    /// <summary>Has an effect only with <see cref="Fault.StallsDisks"/>.</summary>
    public DiskGate Gate { get; }

    /// <summary>The leader before the disturbance.</summary>
    public ManagedMember Leader { get; private set; } = null!; // Set before this object is returned.

    /// <summary>The followers before the disturbance.</summary>
    public IEnumerable<ManagedMember> Followers => Cluster.Members.Where(member => member != Leader);

    /// <summary>The members that were killed and have not been started again.</summary>
    public IReadOnlyList<ManagedMember> Killed => _killed;

    /// <summary>How often a process exited without being killed.</summary>
    public int Ended { get; private set; }

    public static async Task<DisturbedCluster> StartAsync(Fault fault, IReadOnlyList<ServerKind> kinds)
    {
        var cluster = new DisturbedCluster();
        try
        {
            await cluster.StartMembersAsync(fault, kinds);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Finds the current leader.</summary>
    public async Task FindLeaderAsync() => Leader = await Cluster.LeaderAsync();

    /// <summary>The number of a member in the network.</summary>
    public int NumberOf(ManagedMember member) => Cluster.Members.Index().Single(one => one.Item == member).Index + 1;

    public async Task KillAsync(ManagedMember member)
    {
        _killed.Add(member);
        await member.KillAsync();
    }

    /// <summary>Restarts the killed members.</summary>
    public void StartKilled()
    {
        _killed.ForEach(member => member.Launch());
        _killed.Clear();
    }

    /// <summary>Restarts every process that exited by itself, as a service manager does.</summary>
    public void RestartEnded()
    {
        foreach (var member in Cluster.Members.Where(member => !member.IsRunning && !_killed.Contains(member)))
        {
            Ended++;
            member.Launch();
        }
    }

    /// <summary>Sends a signal to the processes of members, except those that have exited.</summary>
    public static async Task SignalAsync(string signal, params IEnumerable<ManagedMember> members)
    {
        var ids = members.Where(member => member.IsRunning)
            .Select(member => member.Server.ProcessId.ToString(CultureInfo.InvariantCulture));
        await ProcessRunner.RunAsync("kill", [$"-{signal}", .. ids]);
    }

    /// <summary>Starts work in the background, which runs until <see cref="EndWorkAsync"/>.</summary>
    public void BeginWork(Func<CancellationToken, Task> work) =>
        _work.Add(Task.Run(() => work(_workEnd.Token), CancellationToken.None));

    /// <summary>
    /// Alternates two steps in the background until <see cref="EndWorkAsync"/>. The second step always runs last.
    /// </summary>
    public void BeginTurns(Func<Task> first, TimeSpan afterFirst, Func<Task> second, TimeSpan afterSecond) =>
        BeginWork(async end =>
        {
            while (!end.IsCancellationRequested)
            {
                await first();
                await Task.Delay(afterFirst, CancellationToken.None);
                await second();
                await Task.Delay(afterSecond, CancellationToken.None);
            }
        });

    public async Task EndWorkAsync()
    {
        await _workEnd.CancelAsync();
        await Task.WhenAll(_work);
    }

    public async ValueTask DisposeAsync()
    {
        await _workEnd.CancelAsync();
        await Task.WhenAll(_work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _workEnd.Dispose();
        Gate.Dispose();
        if (_cluster is not null)
        {
            await _cluster.DisposeAsync();
        }

        if (_network is not null)
        {
            await _network.DisposeAsync();
        }

        foreach (var disk in _disks)
        {
            await disk.DisposeAsync();
        }

        _directory.Dispose();
    }

    private async Task StartMembersAsync(Fault fault, IReadOnlyList<ServerKind> kinds)
    {
        _network = await NamespaceNetwork.CreateAsync(kinds.Count);
        for (var number = 1; fault.DiskMegabytes > 0 && number <= kinds.Count; number++)
        {
            var sizeBytes = fault.DiskMegabytes * SmallDisk.Megabyte;
            _disks.Add(await SmallDisk.Ext4Async(_directory.File($"disk{number}"), sizeBytes));
        }

        _cluster = await EtcdCluster.StartAsync(new ClusterOptions([.. kinds])
        {
            Network = _network,
            Flags = fault.Flags,
            Runner = fault.StallsDisks ? [.. Gate.Runner, .. fault.Runner] : fault.Runner,
            DataDirectoryOf = _disks.Count > 0 ? number => _disks[number - 1].File("data") : null,
        });
        await FindLeaderAsync();
    }
}
