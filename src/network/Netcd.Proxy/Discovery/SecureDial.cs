using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using Netcd.Grpc.Dialing;
using Netcd.Tls.Dialing;

namespace Netcd.Proxy.Discovery;

/// <summary>Checks whether a server has a valid certificate for the domain that listed it.</summary>
internal static class SecureDial
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>Returns the reason why the check failed; null if it succeeded.</summary>
    public static async Task<string?> TryAsync(
        FoundEndpoint endpoint, string domain, string caFile, CancellationToken cancellation)
    {
        if (!endpoint.Url.StartsWith("https://", StringComparison.Ordinal))
        {
            return $"\"{endpoint.Url}\" is insecure";
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Limit);
        try
        {
            var target = endpoint.Record.Target;
            using var socket = await TcpDialer.ConnectAsync(target.Host, target.Port, null, limit.Token);
            var client = new TlsClient(new TlsClientOptions { TrustedCAFile = caFile }, TimeProvider.System);
            await using var tls = await client.AuthenticateAsync(
                new NetworkStream(socket), domain, isHttp2: false, limit.Token);
            return null;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return Failed(endpoint, "i/o timeout");
        }
        catch (Exception problem) when (problem is SocketException or IOException or AuthenticationException
            or CryptographicException)
        {
            return Failed(endpoint, problem.Message);
        }
    }

    private static string Failed(FoundEndpoint endpoint, string problem) =>
        $"\"{endpoint.Url}\" failed to dial ({problem})";
}
