using Netcd.Conformance.Infrastructure;
using Netcd.Grpc;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Cluster;

/// <summary>Several members of one or both programs, each in its own process. Disposing kills them.</summary>
internal sealed class EtcdCluster : IAsyncDisposable
{
    private const string ClientName = "apiserver-etcd-client";

    private readonly TemporaryDirectory _directory = new();
    private readonly List<ManagedMember> _members = [];
    private readonly ClusterOptions _options;
    private readonly TestCertificates? _certificates;
    private int _named;

    // Each member and its changes when the cluster was last found healthy; null after another planned fault.
    private volatile (ManagedMember Member, int Changes)[]? _calm;

    private EtcdCluster(ClusterOptions options)
    {
        _options = options;
        _certificates = options.Tls ? new TestCertificates(_directory.File("pki")).WithKubeadmSet() : null;
    }

    /// <summary>The members that have not been removed, running or not.</summary>
    public IReadOnlyList<ManagedMember> Members => _members;

    public IEnumerable<ManagedMember> Running => _members.Where(member => member.IsRunning);

    /// <summary>Returns a path for a file of the test, which is deleted with the cluster.</summary>
    public string PathOf(string name) => _directory.File(name);

    public TestCertificates Certificates => _certificates ?? throw new InvalidOperationException("the cluster has no TLS");

    /// <summary>The flags that etcdctl needs to connect.</summary>
    public string[] ClientFlags => _certificates?.ClientFlags(ClientName) ?? [];

    /// <summary>Starts a new cluster, and waits until all members serve requests and agree on a leader.</summary>
    public static async Task<EtcdCluster> StartAsync(ClusterOptions options)
    {
        var cluster = new EtcdCluster(options);
        try
        {
            foreach (var kind in options.Kinds)
            {
                // If a program is missing, no other member may start and wait for it.
                _ = Programs.Server(kind);
                cluster.Add(kind);
            }

            var initial = string.Join(',', cluster._members.Select(member => $"{member.Name}={member.PeerUrl}"));
            foreach (var member in cluster._members)
            {
                member.InitialCluster = initial;
            }

            await Task.WhenAll(cluster._members.SkipLast(options.LateMembers).Select(member => member.StartAsync()));
            await (options.LateMembers == 0 ? cluster.WaitForVersionAsync() : Task.CompletedTask);
            await cluster.WaitHealthyAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns real etcdctl with these members as endpoints; by default with all running ones.</summary>
    public Etcdctl Ctl(params ManagedMember[] members)
    {
        var endpoints = (members.Length == 0 ? Running : members).Select(member => member.ClientUrl);
        return new Etcdctl(string.Join(',', endpoints), ClientFlags);
    }

    /// <summary>
    /// Adds a member here that is not yet part of the cluster: it has neither been added to it nor started.
    /// </summary>
    public ManagedMember Add(ServerKind kind)
    {
        var number = ++_named;
        var name = $"m{number}";
        var network = _options.Network;
        var member = new ManagedMember(
            name, _options.DataDirectoryOf?.Invoke(number) ?? _directory.File(name),
            network?.HostOf(number) ?? "127.0.0.1", [.. network?.RunnerOf(number) ?? [], .. _options.Runner],
            _certificates?.ClientOptions(ClientName), [.. _certificates?.MutualTlsFlags ?? [], .. _options.Flags, .. _options.FlagsOf?.Invoke(number) ?? []])
        {
            Kind = kind,
            ExpectsFailures = () => network is not null || _calm?.All(one => one.Member.Changes == one.Changes) != true,
        };
        ExpectFailures();
        _members.Add(member);
        return member;
    }

    /// <summary>
    /// Drops a member that was removed from the cluster, and kills its process if it is still running.
    /// </summary>
    public async Task DropAsync(ManagedMember member)
    {
        ExpectFailures();
        await member.DisposeAsync();
        _members.Remove(member);
    }

    /// <summary>
    /// Returns the leader on which a majority of the running members agree, including the leader itself.
    /// </summary>
    public Task<ManagedMember> LeaderAsync() => LeaderAmongAsync(Running);

    /// <summary>Returns the leader of members that may have been started elsewhere.</summary>
    public async Task<ManagedMember> LeaderAmongAsync(IEnumerable<ManagedMember> members)
    {
        ManagedMember? leader = null;
        await Eventually.UntilAsync("no leader", async () =>
        {
            var statuses = await StatusesAsync(members);
            leader = statuses
                .Where(one => one.Status is not null && one.Status.Leader == one.Status.Header.MemberId)
                .Where(one => statuses.Count(other => other.Status?.Leader == one.Status!.Leader) > statuses.Count / 2)
                .Select(one => one.Member)
                .FirstOrDefault();
            return leader is not null;
        });
        return leader!;
    }

    /// <summary>Waits until every running member reports the same leader and serves a linearizable read.</summary>
    public async Task WaitHealthyAsync(TimeSpan? limit = null)
    {
        await Eventually.UntilAsync("the cluster is not healthy", IsHealthyAsync, limit);
        _calm = [.. _members.Select(member => (member, member.Changes))];
    }

    /// <summary>
    /// Announces a fault that may cost the leader or stall calls. Clients repeat such calls until the next
    /// <see cref="WaitHealthyAsync"/> has ended. Adding, starting or ending a member does this by itself.
    /// </summary>
    public void ExpectFailures() => _calm = null;

    /// <summary>Transfers the leadership to a member, and waits until all members know it.</summary>
    public async Task MoveLeaderAsync(ManagedMember target)
    {
        var id = (await target.Client.StatusAsync()).Header.MemberId;
        await Eventually.UntilAsync($"{target} does not lead", async () =>
        {
            // On a busy machine, the leader may fail before the transfer, or another one may be elected after it.
            if (await LeaderAsync() is var leader && leader != target)
            {
                await TryMoveAsync(leader, id);
            }

            return await LeaderAsync() == target && await IsHealthyAsync();
        });
    }

    /// <summary>
    /// Returns the HashKV of all running members at a revision that all have. Returns null if there was a compaction in
    /// the meantime, or if a member could not answer during a planned fault.
    /// </summary>
    public async Task<IReadOnlyList<HashKVResponse>?> HashesAsync(IReadOnlyList<ManagedMember>? among = null)
    {
        var members = among ?? Running.ToList();
        if (await AskAllAsync(members, client => client.StatusAsync()) is not { } statuses)
        {
            return null;
        }

        var revision = statuses.Min(status => status.Header.Revision);
        var hashes = await AskAllAsync(members, client => client.HashKvAsync(revision));
        return hashes?.Select(hash => hash.CompactRevision).Distinct().Count() == 1 ? hashes : null;
    }

    /// <summary>
    /// Asserts that all members have the same keys, revisions and values at the newest revision that all have.
    /// </summary>
    public Task AssertSameHashesAsync(IReadOnlyList<ManagedMember>? among = null) =>
        Eventually.UntilAsync("no common revision to hash", async () =>
        {
            var hashes = await HashesAsync(among);
            Assert.True(
                hashes is null || hashes.Select(hash => hash.Hash).Distinct().Count() == 1,
                $"hashes differ: {string.Join("; ", hashes ?? [])}");
            return hashes is not null;
        });

    /// <summary>
    /// Whether the response was lost with a process or connection, or the call was rejected because there was no
    /// leader.
    /// </summary>
    public static bool IsLost(Exception problem) =>
        problem is GrpcException or IOException or HttpRequestException or TimeoutException or OperationCanceledException
            or ObjectDisposedException;

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members)
        {
            await member.DisposeAsync();
        }

        _directory.Dispose();
    }

    private static async Task<IReadOnlyList<(ManagedMember Member, StatusResponse? Status)>> StatusesAsync(
        IEnumerable<ManagedMember> members) =>
        await Task.WhenAll(members.Select(async member =>
        {
            try
            {
                return (member, (StatusResponse?)await member.Client.StatusAsync());
            }
            catch (Exception problem) when (IsLost(problem))
            {
                return (member, null);
            }
        }));

    // Null if a member lacks the revision, or has failed with an excuse of its own.
    private static async Task<T[]?> AskAllAsync<T>(IEnumerable<ManagedMember> members, Func<V3Client, Task<T>> ask)
        where T : class
    {
        var answers = await Task.WhenAll(members.Select(async member =>
        {
            var couldFail = member.Client.MayRepeat;
            try
            {
                return await ask(member.Client);
            }
            catch (Exception problem) when (problem is GrpcException { Status.Code: StatusCode.OutOfRange }
                || (IsLost(problem) && (couldFail || member.Client.MayRepeat)))
            {
                return null;
            }
        }));
        return answers.Contains(null) ? null : [.. answers.OfType<T>()];
    }

    private static async Task TryMoveAsync(ManagedMember leader, ulong target)
    {
        try
        {
            await leader.Client.MoveLeaderAsync(target);
        }
        catch (GrpcException problem) when (leader.Client.MayRepeat
            || problem.Status.Message == "etcdserver: not leader" || Transient.IsSaidIn(problem.Status.Message))
        {
            // The member is no longer the leader, or did not learn in time that the other one has taken over.
        }
    }

    // A leader that is elected before the last member listens sets the version 3.0, and raises it some seconds later.
    // Until then netcd refuses new passwords. It logs the first version before it serves clients.
    private Task WaitForVersionAsync() => Eventually.UntilAsync("the cluster version stays at 3.0", () => Task.FromResult(
        _members.Where(member => member.Kind is ServerKind.Netcd or ServerKind.NetcdBuilt).Select(member => member.Server.Log).All(log =>
            !log.Contains("\"cluster-version\":\"3.0\"", StringComparison.Ordinal)
            || log.Contains("updated cluster version", StringComparison.Ordinal))));

    private async Task<bool> IsHealthyAsync()
    {
        var running = Running.ToList();
        var statuses = await StatusesAsync(running);
        if (statuses.Any(one => one.Status is null or { Leader: 0 })
            || statuses.Select(one => one.Status!.Leader).Distinct().Count() != 1)
        {
            return false;
        }

        try
        {
            // Learners do not serve linearizable reads.
            var request = new RangeRequest { Key = V3Client.Bytes("health") };
            await Task.WhenAll(
                statuses.Where(one => !one.Status!.IsLearner).Select(one => one.Member.Client.RangeAsync(request)));
            return true;
        }
        catch (Exception problem) when (IsLost(problem))
        {
            return false;
        }
    }
}
