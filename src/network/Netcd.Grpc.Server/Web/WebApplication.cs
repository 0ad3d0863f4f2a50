using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Grpc.Server.Calls;

namespace Netcd.Grpc.Server.Web;

/// <summary>
/// Answers requests that are not gRPC calls: HTTP/1.1 requests from Kestrel and HTTP/2 requests from the codec.
/// </summary>
internal sealed class WebApplication(GrpcHostOptions options, HandlerFault fault) : IHttpApplication<HttpContext>
{
    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
        // The context holds no resources.
    }

    public Task ProcessRequestAsync(HttpContext context) =>
        ServeWebAsync(context, context.Features.Get<ListenerOptions>());

    /// <summary>Whether the listener has a handler for requests that are not gRPC calls.</summary>
    public bool ServesWeb(ListenerOptions listener) =>
        listener.ServesWeb && (listener.Web ?? options.Web) is not null;

    /// <summary>
    /// Answers a request that is not a gRPC call. An exception becomes status 500 if nothing has been sent yet. A
    /// violated invariant stops the host, as in gRPC calls.
    /// </summary>
    public async Task ServeWebAsync(HttpContext context, ListenerOptions? listener)
    {
        var web = listener is { ServesWeb: false } ? null : listener?.Web ?? options.Web;
        if (web is null)
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        if (Expectation.IsUnknown(context.Request))
        {
            Expectation.Refuse(context.Response);
            return;
        }

        try
        {
            await web(context);
        }
        catch (ConnectionResetException)
        {
            // Over HTTP/1, a read fails before the request is canceled.
            context.Abort();
        }
        catch (Exception error) when (
            HandlerFault.IsOurs(error) || !context.RequestAborted.IsCancellationRequested)
        {
            fault.ReportWeb(error, context.Request.Path);
            if (context.Response.HasStarted)
            {
                context.Abort();
            }
            else
            {
                context.Response.Clear();
                context.Response.StatusCode = StatusCodes.Status500InternalServerError;
            }
        }
        catch (Exception error) when (error is OperationCanceledException or IOException)
        {
            // The client has disconnected, so there is nobody to answer.
        }
    }
}
