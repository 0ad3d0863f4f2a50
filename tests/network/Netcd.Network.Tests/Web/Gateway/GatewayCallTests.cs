using Netcd.Grpc;
using Netcd.TestKit;
using Netcd.Web.Gateway;

namespace Netcd.Web.Tests.Gateway;

public sealed class GatewayCallTests : IUnaryHandler, IMetadata
{
    private CallTicket _ticket;

    [Theory]
    [InlineData(StreamCloseReason.Canceled)]
    [InlineData(StreamCloseReason.DeadlineExceeded)]
    public void A_call_that_nobody_waits_for_any_more_is_abandoned(StreamCloseReason reason)
    {
        var call = new GatewayCall(new Method("test.Service", "Never", this));
        call.Invoke([], deadline: 0, this, PeerIdentity.Unknown);
        Assert.False(_ticket.IsAbandoned);

        call.Expire(reason);

        Assert.True(_ticket.IsAbandoned);
    }

    [Theory]
    [InlineData(0,    false)]
    [InlineData(2000, true)]
    public void A_client_that_closes_its_side_gives_up_unless_it_does_so_with_the_request(int delay, bool isAbandoned)
    {
        var time = new ManualTime();
        using var closed = new CancellationTokenSource();
        var call = new GatewayCall(new Method("test.Service", "Never", this));
        using var watching = call.WatchClient(time, closed.Token);
        call.Invoke([], deadline: 0, this, PeerIdentity.Unknown);

        time.Advance(TimeSpan.FromMilliseconds(delay));
        closed.Cancel();

        Assert.Equal(isAbandoned, _ticket.IsAbandoned);
    }

    CallStep IUnaryHandler.Invoke(
        in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
    {
        _ticket = ticket;
        return CallStep.Pending;
    }

    bool IMetadata.TryGetValue(string key, out ReadOnlySpan<byte> value)
    {
        value = default;
        return false;
    }
}
