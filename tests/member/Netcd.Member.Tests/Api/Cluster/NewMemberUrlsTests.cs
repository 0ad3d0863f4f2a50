using Netcd.Api.Cluster;

namespace Netcd.Api.Tests.Cluster;

public sealed class NewMemberUrlsTests
{
    [Theory]
    [InlineData("http://node_4.example:2380",    true)]
    [InlineData("https://[fe80::1%25eth0]:2380", true)]
    [InlineData("unix://localhost:2380",         true)]
    [InlineData("unix:///run/a b/peer.sock",     true)]
    [InlineData("http://${HOST}:2380",           false)]
    [InlineData("http://node 4:2380",            false)]
    [InlineData("http://a%zz:2380",              false)]
    [InlineData("http://a\tb:2380",              false)]
    [InlineData("http://[[fd00::4]]:2380",       false)]
    [InlineData("http://[10.0.0.4]:2380",        false)]
    [InlineData("http://[]:2380",                false)]
    [InlineData("http://node[4]:2380",           false)]
    [InlineData("http://<u>@h:2380",             false)]
    [InlineData("unix://[a",                     false)]
    [InlineData("unix://a b",                    false)]
    [InlineData("unix://a:b",                    false)]
    [InlineData("unix:///run/100%",              false)]
    public void A_new_member_needs_URLs_that_etcd_can_parse(string url, bool isValid) =>
        Assert.Equal(isValid, NewMemberUrls.AreValid([url]));

    [Fact]
    public void URLs_are_stored_as_etcd_stores_them() =>
        Assert.Equal(["http://B:1", "https://a:1"], NewMemberUrls.Normalize(["https://a:1", " HTTP://B:1 "]));
}
