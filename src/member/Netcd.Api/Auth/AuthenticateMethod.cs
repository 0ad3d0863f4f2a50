using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Auth;

/// <summary>Auth.Authenticate: returns a token for a user name and password.</summary>
internal sealed class AuthenticateMethod(ApiContext api)
    : ApiUnaryMethod(api, Rpc.Authenticate, RequestShapes.AuthenticateRequest)
{
    protected override CallStep Handle(
        in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
    {
        var request = AuthRequestView.Parse(InternalRequestKind.Authenticate, message);
        new LoginCall(Api, this, ticket, request.Name.ToArray(), request.Second.ToArray()).Start();
        AnswerBatch.Flush();
        return CallStep.Pending;
    }
}
