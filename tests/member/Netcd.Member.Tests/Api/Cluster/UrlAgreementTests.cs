using Netcd.Api.Cluster;
using Netcd.Base.GoSyntax;
using Netcd.Daemon;
using Netcd.Daemon.Serving;
using Netcd.Peer.Connections;

namespace Netcd.Api.Tests.Cluster;

/// <summary>The flags, etcdctl and the API agree on peer URLs. The verdicts and texts are etcd 3.5.30's.</summary>
public sealed class UrlAgreementTests
{
    [Theory]
    [InlineData("http://a:99999")]
    [InlineData("http://a:99999999999999999999")]
    [InlineData("http://a:")]
    [InlineData("http://a:1?x/y")]
    [InlineData("http://a:1#x")]
    [InlineData("http://u:p@a:1")]
    [InlineData("unix://a:1")]
    public void All_accept_what_etcd_accepts(string url)
    {
        Assert.Equal(url, EtcdUrl.Parse(url).Text);
        Assert.True(NewMemberUrls.AreValid([url]));
    }

    [Theory]
    [InlineData("http://a:+1",     "invalid port \":+1\" after host")]
    [InlineData("http://a: 1",     "invalid port \": 1\" after host")]
    [InlineData("http://[::1]x:1", "invalid port \"x:1\" after host")]
    [InlineData("unix://a:b",      "invalid port \":b\" after host")]
    [InlineData("http://[::1:1",   "missing ']' in host")]
    [InlineData("http://a b:1",    "invalid character \" \" in host name")]
    [InlineData("http://::1:1",    "does not have the form \"host:port\"")]
    [InlineData("http://[::1]",    "does not have the form \"host:port\"")]
    [InlineData("http://a:1/",     "must not contain a path")]
    public void All_refuse_what_etcd_refuses(string url, string reason)
    {
        var problem = Assert.Throws<FlagValueException>(() => EtcdUrl.Parse(url));
        Assert.Contains(reason, problem.Message, StringComparison.Ordinal);
        Assert.False(NewMemberUrls.AreValid([url]));
    }

    [Theory]
    [InlineData("http://u:p@a:1")]
    [InlineData("http://a:1?x/y")]
    public void Only_host_and_port_are_dialed(string url)
    {
        Assert.Equal("a:1", PeerUrl.TryParse(url)?.Authority);
        Assert.Equal("a:1", EtcdUrl.Parse(url).Address);
    }

    [Fact]
    public void A_port_that_is_too_high_fails_when_it_is_used()
    {
        const string Url = "http://127.0.0.1:99999";
        var problem = Assert.Throws<StartException>(() => ListenAddress.Of([EtcdUrl.Parse(Url)]));
        Assert.Equal("listen tcp: address 99999: invalid port", problem.Message);
        Assert.Null(PeerUrl.TryParse(Url));
    }
}
