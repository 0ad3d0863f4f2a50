using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Netcd.Load.Connections;

/// <summary>Opens connections to one endpoint. It reads the certificates only once.</summary>
internal sealed class LoadDialer
{
    private readonly SslClientAuthenticationOptions? _tls;

    /// <param name="options">The endpoints and certificates.</param>
    /// <param name="number">Selects the endpoint. Consecutive numbers use the endpoints in turn.</param>
    /// <param name="mayResume">Whether TLS sessions may be resumed. etcd's Go client never resumes one.</param>
    public LoadDialer(LoadOptions options, int number = 0, bool mayResume = false)
    {
        var endpoints = options.Endpoints;
        Endpoint = endpoints[number % endpoints.Length];
        _tls = Endpoint.Scheme == "https" ? LoadTls.Options(options) : null;
        _tls?.AllowTlsResume = mayResume;
    }

    public Uri Endpoint { get; }

    public async Task<Stream> ConnectAsync()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(Endpoint.Host, Endpoint.Port);
            var stream = new NetworkStream(socket, ownsSocket: true);
            if (_tls is null)
            {
                return stream;
            }

            var tls = new SslStream(stream);
            await tls.AuthenticateAsClientAsync(_tls);
            return tls;
        }
        catch (Exception problem) when (problem is SocketException or IOException or AuthenticationException)
        {
            socket.Dispose();
            throw new LoadException($"cannot connect to {Endpoint}: {problem.Message}", problem);
        }
    }
}
