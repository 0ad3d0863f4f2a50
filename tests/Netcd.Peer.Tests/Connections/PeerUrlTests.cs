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
}
