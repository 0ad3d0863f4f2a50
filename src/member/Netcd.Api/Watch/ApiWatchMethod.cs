using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Grpc;

namespace Netcd.Api.Watch;

internal sealed class ApiWatchMethod(ApiContext api)
    : ApiStreamMethod(api, Rpc.Watch, clientStreaming: true)
{
    protected override IStreamCall Begin(in CallHead head, StreamOut output) => new ApiWatchCall(this, output, head);
}
