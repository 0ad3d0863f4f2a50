using System.Net;
using System.Net.NetworkInformation;
using Netcd.Base.GoSyntax;
using Netcd.Peer.Connections;

namespace Netcd.Peer.Tests.Connections;

public sealed class PeerUrlTests
{
    // An update of a member stores its URLs as they were typed.
    [Theory]
    [InlineData("https://m:2380")]
    [InlineData("HTTPS://m:2380")]
    [InlineData(" https://m:2380 ")]
    public void Every_spelling_that_etcd_dials_is_dialed(string text) =>
        Assert.Equal(new PeerUrl(text, IsTls: true, SocketFile: null, "m", 2380), PeerUrl.TryParse(text));

    [Fact]
    public void Names_that_the_framework_refuses_are_dialed_and_do_not_share_connections()
    {
        var (one, other) = (PeerUrl.TryParse("http://_a.test:2380"), PeerUrl.TryParse("http://_b.test:2380"));
        Assert.NotNull(one);
        Assert.NotNull(other);
        using var request = PeerHttp.Request(HttpMethod.Get, one, "/version");

        Assert.Equal("_a.test", one.Host);
        Assert.Equal("_a.test:2380", request.Headers.NonValidated["Host"].ToString());
        Assert.NotEqual(other.RequestUri("/version"), request.RequestUri);
        Assert.Null(PeerUrl.TryParse("http://a b:2380"));
    }

    [Fact]
    public void A_link_local_address_is_dialed_on_the_interface_of_its_zone()
    {
        const string Text = "http://[fe80::1%25lo]:2380";
        var url = PeerUrl.TryParse(Text);
        Assert.NotNull(url);
        Assert.Equal(NetworkInterface.IPv6LoopbackInterfaceIndex, IPAddress.Parse(url.Host).ScopeId);
        Assert.Equal("[fe80::1]:2380", url.Authority);
        Assert.Equal("fe80::1%lo", EtcdUrl.Parse(Text).Host);
    }
}
