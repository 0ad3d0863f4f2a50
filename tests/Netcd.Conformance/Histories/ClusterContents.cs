using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Conformance.Histories;

/// <summary>
/// Everything that the members of a cluster serve, as lines of text: members, keys, hashes, leases, users, roles, alarms
/// and versions. Two clusters made from the same data have equal lines.
/// </summary>
internal sealed class ClusterContents
{
    // After a restart, a lease has its whole TTL again. Up to this many seconds of it may have passed since.
    private const int SecondsPassedMax = 600;

    // Kinds of lines that are equal for all members.
    private static readonly string[] AgreedKinds = ["version", "revision", "members", "hash"];

    private readonly SortedDictionary<string, string> _lines = new(StringComparer.Ordinal);

    private readonly int _version;

    private bool _isLate;

    private ClusterContents(int version) => _version = version;

    public IEnumerable<string> Lines => _lines.Select(line => $"{line.Key}: {line.Value}");

    /// <summary>
    /// Whether all members serve the same, none keeps its client waiting, and every started one has published its client
    /// URLs.
    /// </summary>
    public bool IsAgreed =>
        !_isLate && AgreedKinds.All(kind => Of(kind).Distinct().Count() <= 1)
        && Of("members").All(list => !list.Contains("clients=[],started", StringComparison.Ordinal));

    /// <summary>
    /// Whether the cluster has the version that its members allow: the leader raises it some seconds after the last old
    /// member is gone.
    /// </summary>
    public bool HasNewestVersion => Of("version").All(text => text == Describe($"3.{_version}.0", $"3.{_version}.0"));

    /// <summary>Whether some of the members serve the same.</summary>
    public bool IsAgreedAmong(IReadOnlyCollection<HistoryMember> members) =>
        AgreedKinds.All(kind => members.Select(member => _lines.GetValueOrDefault($"{kind} {member.Name}"))
            .OfType<string>().Distinct().Count() <= 1);

    public static async Task<ClusterContents> ReadAsync(HistoryCluster cluster)
    {
        var state = new ClusterContents(Math.Max(cluster.Version, Releases.Base));
        foreach (var member in cluster.Startable.Where(member => member.IsRunning))
        {
            await state.ReadMemberAsync(cluster, member);
        }

        await state.ReadStoreAsync(cluster.RunningVoters.OrderBy(member => member.HasDisputedRole).First().Client);
        return state;
    }

    public bool Matches(ClusterContents other) => Lines.SequenceEqual(other.Lines, StringComparer.Ordinal);

    /// <summary>The lines that only one of the two has.</summary>
    public string DifferenceFrom(ClusterContents expected, string expectedName, string name) =>
        string.Join('\n', expected.Lines.Except(Lines).Select(line => $"  {expectedName}: {line}")
            .Concat(Lines.Except(expected.Lines).Select(line => $"  {name}: {line}")));

    private IEnumerable<string> Of(string kind) =>
        _lines.Where(line => line.Key.StartsWith(kind + ' ', StringComparison.Ordinal)).Select(line => line.Value);

    private async Task ReadMemberAsync(HistoryCluster cluster, HistoryMember member)
    {
        await AddAsync($"version {member.Name}", async () =>
        {
            var versions = await member.ReadVersionsAsync();
            return Describe(versions.Cluster, versions.Storage);
        });
        if (member.HasDisputedRole || (member.IsLearner && cluster.IsAuthOn))
        {
            // Where a member counts as a learner, it accepts no login.
            return;
        }

        var keys = member.Client.Kv;
        await AddAsync($"revision {member.Name}", async () =>
        {
            var answer = await keys.GetAsync("k1", new GetOptions { IsSerializable = true });
            return $"{answer.Header.Revision} cluster={answer.Header.ClusterId:x}";
        });
        await AddAsync($"id {member.Name}", async () =>
        {
            var status = await member.Client.Maintenance.StatusAsync(member.ClientUrl);
            return $"{status.Header.MemberId:x} learner={status.IsLearner}";
        });
        if (member.IsLearner)
        {
            return;
        }

        await AddAsync($"members {member.Name}", async () =>
        {
            var list = await member.Client.Cluster.MemberListAsync(isLinearizable: false);
            var disputed = cluster.Members.Where(one => one.HasDisputedRole).Select(one => one.Id).ToHashSet();
            return string.Join("; ", list.Members.OrderBy(one => one.ID).Select(one => Describe(one, disputed)));
        });
        await AddAsync($"hash {member.Name}", async () =>
        {
            var hash = await member.Client.Maintenance.HashKvAsync(member.ClientUrl);
            return $"{hash.Hash:x8} compacted={hash.CompactRevision}";
        });
    }

    private string Describe(string cluster, string storage) =>
        _version > Releases.Base ? $"{cluster} storage={storage}" : cluster;

    private static string Describe(Member member, HashSet<ulong> disputed) =>
        $"{member.ID:x} {member.Name} peers=[{string.Join(',', member.PeerURLs.Order(StringComparer.Ordinal))}] "
        + $"clients=[{string.Join(',', member.ClientURLs)}]{(member.Name.Length > 0 ? ",started" : "")}"
        + (disputed.Contains(member.ID) ? ",disputed" : member.IsLearner ? ",learner" : "");

    private async Task ReadStoreAsync(EtcdClient client)
    {
        await AddAsync("keys", async () =>
        {
            var answer = await client.Kv.GetAsync("", new GetOptions { IsPrefix = true });
            return string.Join(' ', answer.Kvs.Select(pair => string.Create(
                null, $"{pair.Key.ToStringUtf8()}={pair.Value.ToStringUtf8()}"
                + $"@{pair.CreateRevision}/{pair.ModRevision}/{pair.Version}/{pair.Lease}")));
        });
        await AddAsync("leases", async () => await DescribeLeasesAsync(client.Leases));
        await AddAsync("alarms", async () =>
        {
            var alarms = (await client.Maintenance.AlarmListAsync()).Alarms;
            return string.Join(' ', alarms.Select(alarm => $"{alarm.Alarm}@{alarm.MemberID:x}").Order());
        });
        if (HasNewestVersion)
        {
            // Members of etcd 3.4 cannot apply this request. netcd refuses it while there may be one, Go does not.
            await AddAsync("auth", async () =>
            {
                var status = await client.Auth.StatusAsync();
                return $"{status.Enabled} at {status.AuthRevision}";
            });
        }

        await AddAsync("users", async () =>
        {
            var users = (await client.Auth.UserListAsync()).Users;
            var roles = await Task.WhenAll(users.Select(user => client.Auth.UserGetAsync(user)));
            return string.Join(' ', users.Zip(roles, (user, of) => $"{user}({string.Join(',', of.Roles)})"));
        });
        await AddAsync("roles", async () =>
        {
            var roles = (await client.Auth.RoleListAsync()).Roles;
            var permissions = await Task.WhenAll(roles.Select(role => client.Auth.RoleGetAsync(role)));
            return string.Join(' ', roles.Zip(permissions, (role, of) => $"{role}({string.Join(',', of.Perm)})"));
        });
    }

    private static async Task<string> DescribeLeasesAsync(LeaseClient leases)
    {
        var lines = new List<string>();
        foreach (var lease in (await leases.LeasesAsync()).Leases.OrderBy(lease => lease.ID))
        {
            var detail = await leases.TimeToLiveAsync(lease.ID, withKeys: true);
            var keys = detail.Keys.Select(key => key.ToStringUtf8()).Order(StringComparer.Ordinal);
            var time = detail.GrantedTTL - detail.TTL <= SecondsPassedMax ? "" : $" left={detail.TTL}";
            lines.Add($"{lease.ID} ttl={detail.GrantedTTL}{time} keys=[{string.Join(',', keys)}]");
        }

        return string.Join("; ", lines);
    }

    // A refusal is part of the state: an alarm, for instance, makes members refuse reads.
    private async Task AddAsync(string name, Func<Task<string>> read)
    {
        try
        {
            _lines[name] = await read();
        }
        catch (Exception problem) when (problem is EtcdException or HttpRequestException or OperationCanceledException)
        {
            _lines[name] = problem is EtcdException refusal ? refusal.Description : problem.GetType().Name;
            _isLate |= problem is not EtcdException { Code: not StatusCode.DeadlineExceeded };
        }
    }
}
