using Microsoft.AspNetCore.Http.Features;

namespace Netcd.Grpc.Server.Web;

/// <summary>
/// Notifies the application when its client has disconnected, and lets the application abort the request.
/// </summary>
internal sealed class WebLifetime(CancellationTokenSource aborted, Action abort) : IHttpRequestLifetimeFeature
{
    public CancellationToken RequestAborted { get; set; } = aborted.Token;

    public void Abort() => abort();
}
