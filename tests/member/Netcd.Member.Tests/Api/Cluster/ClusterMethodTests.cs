using Netcd.Api.Cluster;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Tests.Cluster;

public sealed class ClusterMethodTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task The_list_of_members_has_a_header_without_a_revision(bool linearizable, bool mustWait)
    {
        using var api = await TestApi.StartAsync();
        api.Member.MustWaitForReads = mustWait;
        var response = (await ClusterAsync(api, "MemberList", new MemberListRequest { Linearizable = linearizable }))
            .As(MemberListResponse.Parser);
        Assert.Equal((0L, api.Member.Id.Value), (response.Header.Revision, response.Header.MemberId));
        var member = Assert.Single(response.Members);
        Assert.Equal(
            (api.Member.Id.Value, "one", "http://127.0.0.1:2380", "http://127.0.0.1:2379", false),
            (member.ID, member.Name, member.PeerURLs[0], member.ClientURLs[0], member.IsLearner));
    }

    [Fact]
    public async Task A_linearizable_list_fails_with_the_error_of_the_read_index()
    {
        using var api = await TestApi.StartAsync();
        api.Member.ReadIndexRefusal = Refusal.LeaderChanged;
        Assert.Equal(
            ErrorTable.For(Refusal.LeaderChanged),
            (await ClusterAsync(api, "MemberList", new MemberListRequest { Linearizable = true })).Status);
        Assert.True((await ClusterAsync(api, "MemberList", new MemberListRequest())).Status.IsOK);
    }

    [Fact]
    public async Task Changes_of_unknown_members_are_rejected()
    {
        using var api = await TestApi.StartAsync();
        var notFound = ErrorTable.For(Refusal.MemberNotFound);
        Assert.Equal(notFound, (await ClusterAsync(api, "MemberRemove", new MemberRemoveRequest { ID = 9 })).Status);
        var update = new MemberUpdateRequest { ID = 9, PeerURLs = { "http://127.0.0.1:9" } };
        Assert.Equal(notFound, (await ClusterAsync(api, "MemberUpdate", update)).Status);
        Assert.Equal(notFound, (await ClusterAsync(api, "MemberPromote", new MemberPromoteRequest { ID = 9 })).Status);
    }

    [Theory]
    [InlineData]
    [InlineData("http://${HOST}:2380")]
    [InlineData("http://127.0.0.1:9", "127.0.0.1:10")]
    public async Task An_update_needs_URLs_that_etcd_can_parse(params string[] urls)
    {
        using var api = await TestApi.StartAsync();
        var update = new MemberUpdateRequest { ID = api.Member.Id.Value, PeerURLs = { urls } };
        Assert.Equal(ErrorTable.For(Refusal.MemberBadUrls), (await ClusterAsync(api, "MemberUpdate", update)).Status);
    }

    [Fact]
    public async Task The_last_member_cannot_be_removed()
    {
        using var api = await TestApi.StartAsync();
        Assert.Equal(
            ErrorTable.For(Refusal.MemberNotEnoughStarted),
            (await ClusterAsync(api, "MemberRemove", new MemberRemoveRequest { ID = api.Member.Id.Value })).Status);
    }

    [Fact]
    public async Task An_added_learner_is_in_the_list()
    {
        using var api = await TestApi.StartAsync();
        var request = new MemberAddRequest { IsLearner = true, PeerURLs = { "http://127.0.0.1:2390" } };
        var response = (await ClusterAsync(api, "MemberAdd", request)).As(MemberAddResponse.Parser);
        Assert.Equal((true, ""), (response.Member.IsLearner, response.Member.Name));
        Assert.Equal(2, response.Members.Count);

        // The ID is derived from the URLs and the time in seconds, so the same URLs in the same second mean the same
        // member.
        Assert.Equal(
            ErrorTable.For(Refusal.MemberExists), (await ClusterAsync(api, "MemberAdd", request)).Status);
        api.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(
            ErrorTable.For(Refusal.PeerUrlExists), (await ClusterAsync(api, "MemberAdd", request)).Status);
    }

    [Fact]
    public async Task A_member_with_invalid_URLs_is_rejected()
    {
        using var api = await TestApi.StartAsync();
        Assert.Equal(
            ErrorTable.For(Refusal.MemberBadUrls),
            (await ClusterAsync(api, "MemberAdd", new MemberAddRequest())).Status);
    }

    [Theory]
    [InlineData("http://127.0.0.1:2380",      true)]
    [InlineData("https://[::1]:2380",         true)]
    [InlineData(" http://host:2380 ",         true)]
    [InlineData("unix://localhost:2380",      true)]
    [InlineData("http://127.0.0.1",           false)]
    [InlineData("http://127.0.0.1:2380/path", false)]
    [InlineData("ftp://127.0.0.1:2380",       false)]
    [InlineData("127.0.0.1:2380",             false)]
    [InlineData("http://::1:2380",            false)]
    [InlineData("",                           false)]
    public void Peer_URLs_are_validated_like_etcds(string url, bool isValid) =>
        Assert.Equal(isValid, NewMemberUrls.AreValid([url]));

    private static Task<CallResult> ClusterAsync(TestApi api, string name, Google.Protobuf.IMessage request) =>
        api.CallAsync($"/etcdserverpb.Cluster/{name}", request);
}
