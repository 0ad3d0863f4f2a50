using Netcd.Client;
using Netcd.Store.Leases;

namespace Netcd.Testing;

/// <summary>
/// Real members that run in this process, on free ports of loopback. Clusters share nothing, so tests can run in
/// parallel with one each.
/// </summary>
/// <example>
/// <code>
/// await using var cluster = await EtcdTestCluster.StartAsync();
/// await cluster.Client.Kv.PutAsync("greeting", "hello");
/// </code>
/// </example>
public sealed class EtcdTestCluster : IAsyncDisposable
{
    private const int MembersMax = 7;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    private readonly List<IDisposable> _resources = [];
    private readonly ExpiryClock _clock;
    private bool _isDisposed;

    private EtcdTestCluster(EtcdTestClusterOptions options)
    {
        _clock = new ExpiryClock(options.FreezesTime);
        try
        {
            Members = CreateMembers(options);
            Endpoints = [.. Members.Select(member => member.Endpoint)];
            Client = new EtcdClient(
                new EtcdClientOptions { Endpoints = Endpoints, CommandTimeout = TimeSpan.FromSeconds(30) });
        }
        catch
        {
            _resources.ForEach(resource => resource.Dispose());
            throw;
        }
    }

    /// <summary>All members, including stopped ones.</summary>
    public IReadOnlyList<EtcdTestMember> Members { get; }

    /// <summary>The client URLs of all members.</summary>
    public IReadOnlyList<string> Endpoints { get; }

    /// <summary>A client of all members, whose calls time out after 30 seconds. The cluster disposes it.</summary>
    public EtcdClient Client { get; }

    /// <summary>Starts an empty cluster, and returns when every member serves clients.</summary>
    /// <exception cref="ArgumentException">An option or a flag is invalid.</exception>
    /// <exception cref="InvalidOperationException">A member cannot start.</exception>
    /// <exception cref="PlatformNotSupportedException">The process has 32 bits.</exception>
    public static async Task<EtcdTestCluster> StartAsync(
        EtcdTestClusterOptions? options = null, CancellationToken cancellationToken = default)
    {
        if (!Environment.Is64BitProcess)
        {
            throw new PlatformNotSupportedException("netcd's members run only in a 64-bit process.");
        }

        options ??= new EtcdTestClusterOptions();
        if (options.Members is < 1 or > MembersMax)
        {
            throw new ArgumentOutOfRangeException(
                nameof(options), options.Members, $"A test cluster has 1 to {MembersMax} members.");
        }

        var cluster = new EtcdTestCluster(options);
        try
        {
            await QuorumWait.RunAsync(cluster.FormAsync, cancellationToken).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await Detached.RunAsync(cluster.CloseAsync).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Waits until a quorum runs and all running members follow the same leader, and returns it.</summary>
    /// <exception cref="TimeoutException">There was no leader for a minute.</exception>
    public async Task<EtcdTestMember> WaitForLeaderAsync(CancellationToken cancellationToken = default)
    {
        EtcdTestMember? leader = null;
        await UntilAsync(() => (leader = FindLeader()) is not null, cancellationToken).ConfigureAwait(false);
        return leader!; // The wait ends only when it is set.
    }

    /// <summary>
    /// Makes leases and simple login tokens older, and returns when the expired leases and their keys are deleted. The
    /// time passes in one step, so a lease expires even if a client keeps it alive. Elections, timeouts, automatic
    /// compaction and JWTs follow real time.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The duration is negative, or exceeds a thousand years.</exception>
    /// <exception cref="TimeoutException">There was no leader for a minute.</exception>
    public async Task AdvanceTimeAsync(TimeSpan duration, CancellationToken cancellationToken = default)
    {
        // A new leader restarts every TTL, so time that passes before its election would not count.
        await WaitForLeaderAsync(cancellationToken).ConfigureAwait(false);
        _clock.Advance(duration);
        await UntilAsync(() => FindLeader()?.Server is { } leader && !HasExpired(leader.Lessor), cancellationToken)
            .ConfigureAwait(false);

        // Serializable reads at followers must see the deletions, too.
        var committed = Members.Max(member => member.Server?.CommittedIndex.Value ?? 0);
        await UntilAsync(
            () => Members.All(member => member.Server is not { } server || server.AppliedIndex.Value >= committed),
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stops all members and deletes their data.</summary>
    /// <exception cref="InvalidOperationException">A member had an error that ends the program <c>etcd</c>.</exception>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
        {
            return;
        }

        await Detached.RunAsync(CloseAsync).ConfigureAwait(false);
        if (Members.FirstOrDefault(member => member.Failure is not null) is { Failure: { } failure } failed)
        {
            throw new InvalidOperationException($"{failed.Name} has failed: {failure.Message}", failure);
        }
    }

    private static bool HasExpired(Lessor lessor) => lessor.Leases()
        .Any(lease => !lessor.WhenDecidedAsync(lease, CancellationToken.None).IsCompleted);

    private EtcdTestMember[] CreateMembers(EtcdTestClusterOptions options)
    {
        var peers = Enumerable.Range(1, options.Members)
            .Select(number => (Name: $"member-{number}", Own(ReservedPort.Take()).Url)).ToArray();
        var cluster = string.Join(',', peers.Select(peer => $"{peer.Name}={peer.Url}"));
        var token = Guid.NewGuid();
        return Array.ConvertAll(peers, peer =>
        {
            var endpoint = Own(ReservedPort.Take()).Url;
            var storage = Own(new MemberStorage(options.OnDisk));
            string[] own =
            [
                $"--name={peer.Name}", $"--data-dir={storage.Path}",
                $"--listen-client-urls={endpoint}", $"--advertise-client-urls={endpoint}",
                $"--listen-peer-urls={peer.Url}", $"--initial-advertise-peer-urls={peer.Url}",
                $"--initial-cluster={cluster}", $"--initial-cluster-token={token}",
            ];
            return new EtcdTestMember(endpoint, TestMemberFlags.Parse(options.Flags, own), storage, _clock, options);
        });
    }

    private T Own<T>(T resource)
        where T : IDisposable
    {
        _resources.Add(resource);
        return resource;
    }

    private async Task FormAsync(CancellationToken cancellation)
    {
        var runs = Members.Select(member => member.BeginRun()).ToArray();
        await Task.WhenAll(runs.Select(run => run.StartedAsync())).WaitAsync(cancellation);

        // A member campaigns only after it has applied the list of members, so this may need several attempts.
        while (runs.Length > 1 && runs[0].Member is { Leader.IsNone: true } first)
        {
            first.Campaign();
            await Task.Delay(PollInterval, cancellation);
        }

        await Task.WhenAll(runs.Select(run => run.ServingAsync())).WaitAsync(cancellation);
    }

    // The lessor becomes primary when its member has applied the first entry of its term as leader.
    private EtcdTestMember? FindLeader() => Members.FirstOrDefault(member =>
        member.Server is { Lessor.IsPrimary: true } leader
        && Members.All(other => other.Server is not { } server || server.Leader == leader.Id)
        && 2 * Members.Count(other => other.IsRunning) > leader.Members.Count(other => !other.IsLearner));

    private Task UntilAsync(Func<bool> condition, CancellationToken cancellation) => QuorumWait.RunAsync(
        async limit =>
        {
            while (!condition())
            {
                ObjectDisposedException.ThrowIf(Volatile.Read(ref _isDisposed), this);
                await Task.Delay(PollInterval, limit);
            }
        },
        cancellation);

    private async Task CloseAsync()
    {
        await Client.DisposeAsync();
        await Task.WhenAll(Members.Select(member => member.CloseAsync()));
        _resources.ForEach(resource => resource.Dispose());
    }
}
