using System.Security.Authentication;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Tls.Certificates;
using Netcd.Tls.Files;

namespace Netcd.Tls.Dialing;

/// <summary>
/// The client's side of TLS for members, the tools, the proxies and the client library. The files are read again for
/// each connection. Thread safe.
/// </summary>
public sealed class TlsClient
{
    private static readonly Lazy<TlsClient> Default = new(static () => new(new(), TimeProvider.System));

    private readonly TlsClientOptions _options;
    private readonly TimeProvider _time;

    // Guards _reading, the last look at the files.
    private readonly Lock _gate = new();
    private Task<TlsMaterial>? _reading;

    /// <summary>Reads the files, so that a missing or invalid one is reported at once.</summary>
    /// <exception cref="ArgumentException">There is a certificate without a key, or the other way round.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="CryptographicException">A file cannot be used. The message names it.</exception>
    public TlsClient(TlsClientOptions options, TimeProvider time, ILogger? logger = null)
    {
        if (options.CertFile.Length == 0 != (options.KeyFile.Length == 0))
        {
            throw new ArgumentException(options.IncompletePair, nameof(options));
        }

        _options = options;
        _time = time;
        Files = new TlsFiles(options, time, logger ?? NullLogger.Instance);
    }

    /// <summary>A client without a certificate that trusts the system's CAs.</summary>
    public static TlsClient OfSystem => Default.Value;

    /// <summary>The certificate, key and CAs.</summary>
    public TlsFiles Files { get; }

    /// <summary>If set, every server's certificate must be valid for this name instead of its host.</summary>
    public string? ServerName { get; set; }

    /// <summary>Receives each server's own certificate before it is verified, for a diagnosis.</summary>
    public Action<Certificate>? CertificateReceived { get; init; }

    /// <summary>
    /// Performs the handshake, and returns the stream of plain data. It owns the connection, and closes it on failure.
    /// </summary>
    /// <param name="connection">A new connection to the server.</param>
    /// <param name="host">The name or address for which the server's certificate must be valid.</param>
    /// <param name="isHttp2">Whether the server must agree to HTTP/2. Otherwise no protocol is negotiated.</param>
    /// <param name="cancellation">Ends the handshake.</param>
    /// <exception cref="AuthenticationException">The handshake failed. The message is Go's if it is known.</exception>
    /// <exception cref="IOException">The connection failed.</exception>
    public async Task<Stream> AuthenticateAsync(
        Stream connection, string host, bool isHttp2, CancellationToken cancellation)
    {
        try
        {
            var material = await ReadFilesAsync().WaitAsync(cancellation).ConfigureAwait(false);
            var check = new ServerCheck(_options, material.Authorities, ServerName ?? host, _time)
            {
                Received = CertificateReceived,
            };
            var name = NameSyntax.AddressOf(check.Host) is null ? check.Host.TrimEnd('.') : "";
            var (stream, protocol) = material.Context is { } context
                ? await TlsStream.OpenAsync(connection, context, name, isHttp2, check, cancellation)
                    .ConfigureAwait(false)
                : await FrameworkTls.OpenAsync(connection, material.Pair, _options, isHttp2, check, cancellation)
                    .ConfigureAwait(false);
            connection = stream;
            return !isHttp2 || protocol == "h2"
                ? stream
                : throw new AuthenticationException("credentials: cannot check peer: missing selected ALPN property");
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    // The caller may be the thread that serves all sockets. Connections that begin together share one look, so a disk
    // that hangs holds only one thread of the pool.
    private Task<TlsMaterial> ReadFilesAsync()
    {
        lock (_gate)
        {
            return _reading = _reading is { IsCompleted: false } ? _reading : Task.Run(Files.Current);
        }
    }
}
