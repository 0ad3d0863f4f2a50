using Netcd.Grpc;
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
