using System.Net;
using System.Net.Sockets;
using Netcd.Base;
using Netcd.Server.Jobs.Joining;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Versions;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Boot;

public sealed class FormationPlannerTests
{
    private const string UrlA = "http://127.0.0.1:2380";
    private const string UrlB = "http://127.0.0.1:2381";
    private const string UrlC = "http://127.0.0.1:2382";
    private const ulong RunningCluster = 0xabcdef;

    private static readonly IReadOnlyList<InitialMember> Three =
        [new("a", [UrlA]), new("b", [UrlB]), new("c", [UrlC])];

    private readonly FakePeerClient _peers = new();
    private readonly ManualTime _time = new();

    [Fact]
    public async Task Members_of_a_new_cluster_agree_on_all_ids()
    {
        var formations = new List<ClusterFormation>();
        foreach (var member in Three)
        {
            formations.Add(await DecideAsync(Options(member.Name)));
        }

        foreach (var formation in formations)
        {
            Assert.True(formation.IsNew);
            Assert.Equal(formations[0].ClusterId, formation.ClusterId);
            Assert.Equal(
                formations[0].Members.Select(member => (member.Id, member.Name)),
                formation.Members.Select(member => (member.Id, member.Name)));
            Assert.Equal(formation.Members.Select(member => member.Id).Order(), formation.Members.Select(m => m.Id));
        }

        Assert.Equal(3, formations.Select(formation => formation.Self).Distinct().Count());
    }

    [Fact]
    public async Task A_member_that_already_published_itself_does_not_bootstrap_the_cluster_again()
    {
        var self = ClusterIdentity.MemberIdOf([UrlA], "etcd-cluster");
        _peers.Silent.Add(UrlB);
        _peers.Clusters[UrlC] = Running(new ClusterMember(self, "a", [UrlA], ["http://127.0.0.1:2379"], false));
        var decision = DecideAsync(Options("a"));
        _time.Advance(TimeSpan.FromSeconds(1));
        var error = await Assert.ThrowsAsync<MemberStartException>(() => decision);
        Assert.Equal($"member {self} has already been bootstrapped", error.Message);
    }

    [Theory]
    [InlineData("empty")]
    [InlineData("founding")]
    [InlineData("founded anew")]
    public async Task A_peer_that_has_lost_its_data_too_does_not_hide_the_survivor(string first)
    {
        var self = new ClusterMember(ClusterIdentity.MemberIdOf([UrlA], "etcd-cluster"), "a", [UrlA], [], IsLearner: false);
        _peers.Clusters[UrlB] = first switch { "empty" => Running(), "founding" => Running(self), _ => Running(self, Member(2, UrlB)) };
        _peers.Clusters[UrlC] = Running(self with { ClientUrls = ["http://127.0.0.1:2379"] });
        var error = await Assert.ThrowsAsync<MemberStartException>(() => DecideAsync(Options("a")));
        Assert.Equal($"member {self.Id} has already been bootstrapped", error.Message);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_joining_member_passes_over_a_peer_that_has_just_started(int listed)
    {
        _peers.Clusters[UrlB] = Running([.. Enumerable.Repeat(Member(1, UrlC) with { ClientUrls = [] }, listed)]);
        _peers.Clusters[UrlC] = Running(Member(1, UrlC), Member(2, UrlB), Member(3, UrlA));
        _peers.Versions[UrlC] = new PeerVersions("3.5.30", "3.5.0", "");
        Assert.Equal(new MemberId(3), (await DecideAsync(Joining())).Self);
    }

    [Fact]
    public async Task A_member_that_never_published_itself_may_start_again()
    {
        var self = ClusterIdentity.MemberIdOf([UrlA], "etcd-cluster");
        _peers.Clusters[UrlB] = Running(new ClusterMember(self, "", [UrlA], [], IsLearner: false));
        Assert.Equal(self, (await DecideAsync(Options("a"))).Self);
        Assert.Equal([UrlB, UrlC], _peers.Asked.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_member_that_has_a_log_does_not_ask_peers()
    {
        var disk = new SimDisk();
        using (new TestMember(disk))
        {
        }

        var planner = new FormationPlanner(Options("a") with { DataDirectory = TestMember.DataDirectory, Disk = disk });
        Assert.Null(await planner.DecideAsync(default));
        Assert.Empty(_peers.Asked);
    }

    public static TheoryData<string, string, string, string, string> RefusedFlags() => new()
    {
        {
            "unknown name", "a=http://1.1.1.1:1", "http://1.1.1.1:1", "x",
            "couldn't find local name \"x\" in the initial cluster configuration"
        },
        {
            "not advertised", "a=http://1.1.1.1:1", "http://1.1.1.2:1", "a",
            "--initial-cluster has a=http://1.1.1.1:1 but missing from --initial-advertise-peer-urls=http://1.1.1.2:1 "
            + "(resolved urls: \"http://1.1.1.2:1\" != \"http://1.1.1.1:1\")"
        },
        {
            "advertised twice", "a=http://1.1.1.1:1", "http://1.1.1.1:1,http://1.1.1.1:2", "a",
            "--initial-advertise-peer-urls has http://1.1.1.1:2 but missing from "
            + "--initial-cluster=a=http://1.1.1.1:1,a=http://1.1.1.1:2"
        },
        {
            "two in the cluster", "a=http://1.1.1.1:1,a=http://1.1.1.1:2", "http://1.1.1.1:1", "a",
            "--initial-cluster has a=http://1.1.1.1:2 but missing from --initial-advertise-peer-urls=http://1.1.1.1:1 "
            + "(len([\"http://1.1.1.1:1\"]) != len([\"http://1.1.1.1:1\" \"http://1.1.1.1:2\"]))"
        },
        {
            "duplicate", "a=http://1.1.1.1:1,b=http://1.1.1.1:1", "http://1.1.1.1:1", "a",
            "initial cluster a=http://1.1.1.1:1,b=http://1.1.1.1:1 has duplicate url"
        },
        {
            "unresolvable", "a=http://nowhere:1", "http://1.1.1.1:1", "a",
            "--initial-cluster has a=http://nowhere:1 but missing from --initial-advertise-peer-urls=http://1.1.1.1:1 "
            + "(failed to resolve \"http://nowhere:1\" (lookup nowhere: no such host))"
        },
    };

    [Theory]
    [MemberData(nameof(RefusedFlags))]
    public async Task Inconsistent_cluster_flags_are_refused(
        string what, string cluster, string advertised, string name, string text)
    {
        var members = cluster.Split(',').Select(pair => pair.Split('=')).GroupBy(pair => pair[0], pair => pair[1]);
        var decision = DecideAsync(Options(name) with
        {
            InitialCluster = [.. members.Select(member => new InitialMember(member.Key, [.. member]))],
            AdvertisePeerUrls = advertised.Split(','),
        });
        while (!decision.IsCompleted)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        var error = await Assert.ThrowsAsync<MemberStartException>(() => decision);
        Assert.True(error.Message == text, $"{what}: {error.Message}");
    }

    [Fact]
    public async Task Host_names_are_compared_by_address()
    {
        var formation = await DecideAsync(Options("a") with
        {
            InitialCluster = [new("a", ["http://known:2380"])], AdvertisePeerUrls = ["http://10.0.0.7:2380"],
        });
        Assert.Equal(ClusterIdentity.MemberIdOf(["http://known:2380"], "etcd-cluster"), formation.Self);
    }

    [Fact]
    public async Task A_joining_member_takes_the_ids_that_the_cluster_assigned()
    {
        _peers.Clusters[UrlB] = Running(Member(3, UrlA, isLearner: true), Member(1, UrlC), Member(2, UrlB));
        _peers.Versions[UrlC] = new PeerVersions("3.5.30", "3.5.0", "");
        _peers.Downgrades[UrlB] = false;
        var formation = await DecideAsync(Joining());
        Assert.False(formation.IsNew);
        Assert.Equal(new MemberId(3), formation.Self);
        Assert.Equal(RunningCluster, formation.ClusterId);
        Assert.Equal([1UL, 2UL, 3UL], formation.Members.Select(member => member.Id.Value));
        Assert.Equal(["c", "b", "a"], formation.Members.Select(member => member.Name));
    }

    [Fact]
    public async Task A_joining_member_is_found_by_the_address_of_its_host_name()
    {
        _peers.Clusters[UrlB] = Running(Member(3, "http://10.0.0.7:2380"), Member(1, UrlC), Member(2, UrlB));
        _peers.Versions[UrlC] = new PeerVersions("3.5.30", "3.5.0", "");
        var formation = await DecideAsync(Joining() with
        {
            InitialCluster = [new("a", ["http://known:2380"]), new("b", [UrlB]), new("c", [UrlC])],
        });
        Assert.Equal(new MemberId(3), formation.Self);
    }

    [Fact]
    public async Task The_log_of_a_joining_member_contains_only_its_ids()
    {
        _peers.Clusters[UrlB] = Running(Member(3, UrlA), Member(1, UrlC), Member(2, UrlB));
        _peers.Versions[UrlC] = new PeerVersions("3.5.30", "3.5.0", "");
        var options = Joining() with { OnFatal = _ => { } };
        using var member = Server.Member.Open(options with { Formation = await DecideAsync(options) });
        Assert.Equal(new MemberId(3), member.Id);
        Assert.Equal(RunningCluster, member.ClusterId);
        Assert.Empty(member.Members);
        Assert.Equal(LogIndex.Zero, member.CommittedIndex);
    }

    [Theory]
    [InlineData("nobody", "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs")]
    [InlineData("empty", "cannot fetch cluster info from peer urls: failed to get raft cluster member(s) from the given URLs")]
    [InlineData("count", "error validating peerURLs {ClusterID:abcdef Members:[&{ID:1 RaftAttributes:{PeerURLs:[http://127.0.0.1:2382] IsLearner:false} Attributes:{Name:m1 ClientURLs:[http://c]}} &{ID:2 RaftAttributes:{PeerURLs:[http://127.0.0.1:2381] IsLearner:false} Attributes:{Name:m2 ClientURLs:[http://c]}}] RemovedMemberIDs:[]}: member count is unequal")]
    [InlineData("url", "PeerURLs: no match found for existing member (3, [http://127.0.0.1:9]), last resolver error (resolved urls: \"http://127.0.0.1:9\" != \"http://127.0.0.1:2380\")")]
    [InlineData("too low", "incompatible with current running cluster")]
    [InlineData("too high", "incompatible with current running cluster. " + DataVersions.WayIn)]
    [InlineData("one too high", "incompatible with current running cluster. " + DataVersions.WayIn)]
    [InlineData("undecided", "incompatible with current running cluster")]
    [InlineData("downgrading", "incompatible with current running cluster. No member can join during a downgrade: finish it, or end it with 'etcdctl downgrade cancel'")]
    [InlineData("silent", "incompatible with current running cluster")]
    public async Task A_member_does_not_join_an_incompatible_cluster(string what, string text)
    {
        _peers.Clusters[UrlB] = what switch
        {
            "empty" => Running(),
            "count" => Running(Member(1, UrlC), Member(2, UrlB)),
            "url" => Running(Member(1, UrlC), Member(2, UrlB), Member(3, "http://127.0.0.1:9")),
            _ => Running(Member(1, UrlC), Member(2, UrlB), Member(3, UrlA)),
        };
        if (what == "nobody")
        {
            _peers.Clusters.Clear();
        }

        if (what != "silent")
        {
            var version = what switch
            {
                "too low" => "2.3.0", "too high" => "3.8.0", "undecided" => "not_decided", _ => "3.5.0",
            };
            _peers.Versions[UrlB] = new PeerVersions("3.5.30", version, "");
        }

        if (what == "one too high")
        {
            _peers.Versions[UrlC] = new PeerVersions("3.9.0", "3.9.0", "");
        }

        _peers.Downgrades[UrlC] = what == "downgrading";
        var error = await Assert.ThrowsAsync<MemberStartException>(() => DecideAsync(Joining()));
        Assert.EndsWith(text, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_may_join_a_newer_cluster_that_is_being_downgraded_to_its_version()
    {
        _peers.Clusters[UrlB] = Running(Member(1, UrlC), Member(2, UrlB), Member(3, UrlA));
        _peers.Versions[UrlC] = new PeerVersions("3.8.1", "3.8.0", "");
        _peers.Downgrades[UrlC] = true;
        Assert.Equal(new MemberId(3), (await DecideAsync(Joining())).Self);
    }

    [Fact]
    public async Task A_discovered_cluster_has_the_members_that_were_registered()
    {
        var discovery = new FakeDiscovery(Three);
        var options = Options("a") with { InitialCluster = [Three[0]], InitialClusterToken = "token" };
        var formation = await new FormationPlanner(options, discovery).DecideAsync(default);
        Assert.NotNull(formation);
        Assert.Equal(ClusterIdentity.MemberIdOf([UrlA], "token"), formation.Self);
        Assert.Equal((formation.Self, "a=" + UrlA), discovery.Registered);
        Assert.Equal(3, formation.Members.Count);
    }

    [Fact]
    public async Task A_start_mark_keeps_an_empty_member_from_founding_its_cluster_or_voting_again()
    {
        var options = Options("a") with { StartMarksDirectory = "/marks" };
        StartMarks.Of(options)?.Write(new MemberId(1));
        _peers.Versions[UrlB] = new PeerVersions("3.5.30", "3.5.0", "");

        Assert.Equal(["v1-cluster-etcd-cluster", "v1-member-1"], options.Disk.List("/marks"));
        await Assert.ThrowsAsync<MemberStartException>(() => DecideAsync(options));
        Assert.True((await DecideAsync(options with { InitialClusterToken = "other" })).IsNew);
        Assert.Contains("must not vote", (await Assert.ThrowsAsync<MemberStartException>(() => JoinAsync(Member(1, UrlA)))).Message, StringComparison.Ordinal);
        Assert.Equal(1UL, (await JoinAsync(Member(1, UrlA, isLearner: true))).Self.Value);
        Assert.Equal(9UL, (await JoinAsync(Member(9, UrlA))).Self.Value);

        Task<ClusterFormation> JoinAsync(ClusterMember self)
        {
            _peers.Clusters[UrlB] = Running(self, Member(2, UrlB), Member(3, UrlC));
            return DecideAsync(options with { IsNewCluster = false });
        }
    }

    private static ClusterMember Member(ulong id, string url, bool isLearner = false) =>
        new(new MemberId(id), $"m{id}", [url], ["http://c"], isLearner);

    private static RemoteCluster Running(params ClusterMember[] members) => new(RunningCluster, members);

    private static Task<IPAddress[]> LookUp(string host, CancellationToken cancellation) =>
        host == "known"
            ? Task.FromResult(new[] { IPAddress.Parse("10.0.0.7") })
            : throw new SocketException((int)SocketError.HostNotFound);

    private async Task<ClusterFormation> DecideAsync(MemberOptions options)
    {
        var formation = await new FormationPlanner(options, lookup: LookUp).DecideAsync(default);
        Assert.NotNull(formation);
        return formation;
    }

    private MemberOptions Joining() => Options("a") with { IsNewCluster = false };

    private MemberOptions Options(string name) => new()
    {
        Name = name,
        DataDirectory = "/data",
        InitialCluster = Three,
        AdvertisePeerUrls = Three.FirstOrDefault(member => member.Name == name)?.PeerUrls ?? [],
        Disk = new SimDisk(),
        Time = _time,
        PeerClient = _peers,
    };

    private sealed class FakeDiscovery(IReadOnlyList<InitialMember> members) : IClusterDiscovery
    {
        public (MemberId Self, string Pairs) Registered { get; private set; }

        public Task<IReadOnlyList<InitialMember>> JoinAsync(
            MemberId self, string pairs, CancellationToken cancellation)
        {
            Registered = (self, pairs);
            return Task.FromResult(members);
        }
    }
}
