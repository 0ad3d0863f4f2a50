using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Netcd.Base.GoSyntax;
using Netcd.Native.Tls;
using Netcd.Tls.Files;

namespace Netcd.Tls.Serving;

/// <summary>
/// The TLS configuration of listeners: certificate, key, trusted CAs and revocation list. The files are read again for
/// each handshake. Thread safe; connections and listeners share it.
/// </summary>
public sealed class TlsServer
{
    private readonly TimeProvider _time;

    // Guards _clients, which is replaced when the CA file has changed.
    private readonly Lock _gate = new();
    private VerifiedClients? _clients;

    /// <exception cref="TlsConfigurationException">
    /// A file is missing or invalid, or the options contradict each other.
    /// </exception>
    public TlsServer(TlsServerOptions options, TimeProvider time, ILogger logger)
    {
        if (Contradiction(options) is { } error)
        {
            throw new TlsConfigurationException(error);
        }

        Options = options;
        _time = time;
        try
        {
            Files = new TlsFiles(options, time, logger);
        }
        catch (Exception problem) when (problem is IOException or CryptographicException or ArgumentException)
        {
            throw new TlsConfigurationException(problem.Message, problem);
        }
    }

    public TlsFiles Files { get; }

    /// <summary>The turns in which handshakes compute.</summary>
    public HandshakeTurns Turns { get; } = new(Environment.ProcessorCount);

    internal TlsServerOptions Options { get; }

    /// <summary>Reads the files, and returns what a new handshake needs.</summary>
    internal (TlsContext Context, VerifiedClients Clients) Current()
    {
        lock (_gate)
        {
            var material = Files.Current();
            if (_clients is null || _clients.Authorities != material.Authorities)
            {
                _clients = new VerifiedClients(Options, material.Authorities, _time);
            }

            return (material.Context!, _clients); // Not null: only clients can do without OpenSSL.
        }
    }

    private static string? Contradiction(TlsServerOptions options)
    {
        if (options.CertFile.Length == 0 || options.KeyFile.Length == 0)
        {
            return options.IncompletePair;
        }

        return options.AllowedCommonNames.Count > 0 && options.AllowedHostnames.Count > 0
            ? $"AllowedCNs and AllowedHostnames are mutually exclusive (cns={List(options.AllowedCommonNames)}, "
                + $"hostnames={List(options.AllowedHostnames)})"
            : CipherSuites.Validate(options.CipherSuites);
    }

    private static string List(IReadOnlyList<string> items) => $"[{string.Join(' ', items.Select(GoText.Quote))}]";
}
