using System.Security.Cryptography;
using Netcd.Grpc.Dialing;
using Netcd.Tls;
using Netcd.Tls.Dialing;
using Netcd.Tls.Files;
using Netcd.Tls.Serving;
using Netcd.Tls.Trust;

namespace Netcd.Daemon.Serving;

/// <summary>Creates the TLS configuration of the client and peer listeners from the flags.</summary>
internal static class TlsSettings
{
    /// <summary>Returns the TLS configuration of the client listeners; null if no certificate is configured.</summary>
    public static TlsServer? Client(DaemonOptions options, ILogger logger)
    {
        var tls = options.ClientTls;
        WarnOfIgnored(options, tls, logger);
        if (!options.ListenClientUrls.Concat(options.ListenClientHttpUrls).Concat(options.ListenMetricsUrls)
            .Any(static url => url.IsTls))
        {
            return null;
        }

        if (options.ClientAutoTls && !HasFiles(tls))
        {
            tls = SelfSigned(tls, options, "client", options.ListenClientUrls, logger);
        }

        return Create(tls, logger, isOfClients: true);
    }

    /// <summary>Returns the TLS configuration of the peer listeners; null if no certificate is configured.</summary>
    public static TlsServer? Peer(DaemonOptions options, ILogger logger)
    {
        var tls = options.PeerTls;
        if (options.PeerAutoTls && !HasFiles(tls))
        {
            if (tls.RequiresClientCertificate)
            {
                DaemonLog.PeersUnverified(logger);
            }

            tls = SelfSigned(tls, options, "peer", options.ListenPeerUrls, logger);
        }

        if (tls.AllowedCommonNames.Count > 0 && tls.AllowedHostnames.Count > 0)
        {
            throw new StartException(
                "AllowedCNs and AllowedHostnames are mutually exclusive "
                + $"(cns=[{Quoted(tls.AllowedCommonNames)}], hostnames=[{Quoted(tls.AllowedHostnames)}])");
        }

        return Create(tls, logger);
    }

    /// <summary>
    /// Returns the TLS configuration for connections to other members; null if no certificate is configured.
    /// </summary>
    public static TlsClient? PeerClient(DaemonOptions options, ILogger logger)
    {
        var tls = options.PeerTls;
        var isSelfSigned = options.PeerAutoTls && !HasFiles(tls);
        if (isSelfSigned)
        {
            tls = SelfSigned(tls, options, "peer", options.ListenPeerUrls, logger);
        }

        if (!HasFiles(tls))
        {
            return null;
        }

        var (own, ownKey) = isSelfSigned ? ("", "") : (options.PeerClientCertFile, options.PeerClientKeyFile);
        if ((own.Length == 0) != (ownKey.Length == 0))
        {
            throw new StartException(
                $"ClientKeyFile and ClientCertFile must both be present or both absent: key: {ownKey}, cert: {own}]");
        }

        try
        {
            return new TlsClient(
                new TlsClientOptions
                {
                    CertFile = own.Length > 0 ? own : tls.CertFile,
                    KeyFile = own.Length > 0 ? ownKey : tls.KeyFile,
                    TrustedCAFile = tls.TrustedCAFile,
                    AllowedCommonNames = tls.AllowedCommonNames,
                    AllowedHostnames = tls.AllowedHostnames,
                    CipherSuites = tls.CipherSuites,
                    MinVersion = tls.MinVersion,
                    MaxVersion = tls.MaxVersion,
                    TriesFirstPair = true,
                    SkipsVerification = isSelfSigned,
                    IsUnverified = isSelfSigned,
                },
                TimeProvider.System,
                logger);
        }
        catch (Exception problem) when (problem is IOException or CryptographicException or ArgumentException)
        {
            throw new StartException(problem.Message, problem);
        }
    }

    /// <summary>Returns the check of a client's address for a kind of listener; null where etcd has none.</summary>
    public static ClientSan? SanOf(DaemonOptions options, string kind) =>
        kind == "metrics" || (kind == "peer" && !options.SkipsPeerSan)
            ? new ClientSan(AddressNames.FindAsync, SystemResolver.AddressesAsync, TimeProvider.System)
            : null;

    private static void WarnOfIgnored(DaemonOptions options, TlsServerOptions tls, ILogger logger)
    {
        foreach (var url in options.ListenClientUrls.Concat(options.ListenClientHttpUrls).Where(url => !url.IsTls))
        {
            if (HasFiles(tls))
            {
                DaemonLog.CertificateIgnored(logger, url.Text);
            }

            if (tls.ClientCertAuth)
            {
                DaemonLog.ClientCertAuthIgnored(logger, url.Text);
            }
        }
    }

    private static bool HasFiles(TlsServerOptions tls) => tls.CertFile.Length > 0 || tls.KeyFile.Length > 0;

    private static TlsServer? Create(TlsServerOptions options, ILogger logger, bool isOfClients = false)
    {
        if (!HasFiles(options))
        {
            return null;
        }

        try
        {
            return new TlsServer(options, TimeProvider.System, logger);
        }
        catch (TlsConfigurationException problem)
        {
            throw new StartException(problem.Message, problem) { IsOfListener = isOfClients };
        }
    }

    private static TlsServerOptions SelfSigned(
        TlsServerOptions tls, DaemonOptions options, string folder, IReadOnlyList<EtcdUrl> urls, ILogger logger)
    {
        var directory = Path.Combine(Path.GetFullPath(options.DataDirectory), "fixtures", folder);
        try
        {
            var (certificate, key) = SelfSignedCertificate.Ensure(
                directory,
                [.. urls.Select(url => url.IsUnix ? url.Address : $"{url.Host}:{url.Port}")],
                (uint)options.SelfSignedCertValidity,
                isClientToo: folder == "peer",
                TimeProvider.System,
                logger);

            // etcd drops the flags about trust here. Peers with self-signed certificates could never pass them, but
            // clients can, and must not get in unchecked.
            var kept = folder == "client" ? tls : new TlsServerOptions
            {
                CipherSuites = tls.CipherSuites, MinVersion = tls.MinVersion, MaxVersion = tls.MaxVersion,
                IsUnverified = true,
            };
            return kept with { CertFile = certificate, KeyFile = key };
        }
        catch (TlsConfigurationException problem)
        {
            throw new StartException(problem.Message, problem);
        }
    }

    private static string Quoted(IEnumerable<string> words) => string.Join(' ', words.Select(word => $"\"{word}\""));
}
