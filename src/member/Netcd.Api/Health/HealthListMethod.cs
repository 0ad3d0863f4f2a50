using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Wire;
using Netcd.Grpc;

namespace Netcd.Api.Health;

internal sealed class HealthListMethod(ApiContext api)
    : ApiUnaryMethod(api, Rpc.HealthList, new MessageShape("HealthListRequest"))
{
    protected override WireVerdict Check(ReadOnlySpan<byte> message) => HealthRequest.Check(message);

    protected override CallStep Handle(
        in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
    {
        var list = HealthStatus.ListOf(Api.Health.IsServing);
        list.CopyTo(reply.Message(list.Length));
        CountSent(list.Length);
        return CallStep.Done;
    }
}
