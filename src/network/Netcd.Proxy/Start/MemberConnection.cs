using System.Security.Cryptography;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Grpc.Dialing;
using Netcd.Proxy.Logging;
using Netcd.Tls.Dialing;
using Netcd.Tls.Files;

namespace Netcd.Proxy.Start;

/// <summary>
/// Creates the options of the members' client from the flags. Source: newClientCfg in server/etcdmain/grpc_proxy.go.
/// </summary>
internal static class MemberConnection
{
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(5);

    /// <exception cref="ExitException">A file or flag is invalid.</exception>
    public static EtcdClientOptions Options(Invocation invocation, IReadOnlyList<string> endpoints, ProxyLog log)
    {
        var keepAlive = invocation.Duration("dial-keepalive-time");
        var sync = invocation.Duration("endpoints-auto-sync-interval");
        return new EtcdClientOptions
        {
            Endpoints = endpoints,
            Tls = Tls(invocation, log),
            Proxy = EnvironmentProxy.ForGrpc(invocation.Console.Environment.GetValueOrDefault),
            DialTimeout = DialTimeout,
            ConnectTimeout = null, // The proxy's clients decide how long they wait.
            EndpointSyncInterval = sync > TimeSpan.Zero ? sync : null,
            KeepAliveTime = keepAlive > TimeSpan.Zero ? keepAlive : null,
            KeepAliveTimeout = AtLeastASecond(invocation.Duration("dial-keepalive-timeout")),
            PingsIdleConnections = invocation.Bool("permit-without-stream"),
            SendBytesMax = Bytes(invocation.Number("max-send-bytes"), 2 * 1024 * 1024),
            ReceiveBytesMax = Bytes(invocation.Number("max-recv-bytes"), int.MaxValue),
        };
    }

    /// <summary>Returns a client with the same files for other requests than gRPC; null without TLS.</summary>
    /// <exception cref="ExitException">A file cannot be used.</exception>
    public static TlsClient? TlsClientOf(Invocation invocation, EtcdTlsOptions? files, TimeProvider time)
    {
        var options = new TlsClientOptions
        {
            CertFile = files?.CertificateFile ?? "",
            KeyFile = files?.KeyFile ?? "",
            TrustedCAFile = files?.CaFile ?? "",
            SkipsVerification = files is { InsecureSkipVerify: true },
            TriesFirstPair = true,
        };
        try
        {
            return files is null ? null : new TlsClient(options, time);
        }
        catch (Exception problem) when (problem is CryptographicException or IOException)
        {
            throw StartRefusal.Line(invocation, problem.Message);
        }
    }

    // The framework does not accept shorter times.
    private static TimeSpan AtLeastASecond(TimeSpan span) =>
        span < TimeSpan.FromSeconds(1) ? TimeSpan.FromSeconds(1) : span;

    // As in etcd, zero and negative values mean the client's default.
    private static int Bytes(long wanted, int otherwise) =>
        wanted <= 0 ? otherwise : (int)Math.Min(wanted, int.MaxValue);

    private static EtcdTlsOptions? Tls(Invocation invocation, ProxyLog log)
    {
        var (certificate, key) = (ListenerTls.FileOf(invocation, "cert"), ListenerTls.FileOf(invocation, "key"));
        var trusted = ListenerTls.FileOf(invocation, "cacert");
        var isUnverified = invocation.Bool("insecure-skip-tls-verify");
        if (certificate.Length == 0 && key.Length == 0 && trusted.Length == 0 && !isUnverified)
        {
            return null;
        }

        if (certificate.Length == 0 != (key.Length == 0))
        {
            throw StartRefusal.Line(
                invocation, $"KeyFile and CertFile must both be present[key: {key}, cert: {certificate}]");
        }

        try
        {
            foreach (var file in new[] { certificate, key, trusted }.Where(static file => file.Length > 0))
            {
                LoadedFile.Read(file);
            }
        }
        catch (IOException problem)
        {
            throw StartRefusal.Line(invocation, problem.Message);
        }

        if (certificate.Length > 0)
        {
            CheckCertificate(invocation, certificate, log);
        }

        if (isUnverified)
        {
            log.Warn(
                "--insecure-skip-tls-verify was given, this grpc proxy process skips authentication of etcd server "
                + "TLS certificates. This option should be enabled only for testing purposes.");
        }

        log.Info("gRPC proxy client TLS", ("tls-info", ListenerTls.Describe(certificate, key, trusted)));
        return new EtcdTlsOptions
        {
            CaFile = trusted.Length > 0 ? trusted : null,
            CertificateFile = certificate.Length > 0 ? certificate : null,
            KeyFile = key.Length > 0 ? key : null,
            InsecureSkipVerify = isUnverified,
        };
    }

    private static void CheckCertificate(Invocation invocation, string file, ProxyLog log)
    {
        string name;
        try
        {
            var certificate = CertificateFile.ReadFirst(LoadedFile.Read(file));
            name = certificate.CommonName;
            if (CertificateFile.FaultOf(certificate, TimeProvider.System.GetUtcNow()) is { } fault)
            {
                log.Warn($"the certificate {fault}; members reject it", ("cert-file", file));
            }
        }
        catch (Exception problem) when (problem is CryptographicException or IOException)
        {
            throw StartRefusal.Line(invocation, problem.Message);
        }

        // A member would treat every client of the proxy as the user with that name (etcd's issue 11970).
        if (name.Length > 0)
        {
            throw StartRefusal.Line(invocation, $"cert has non empty Common Name ({name}): {file}");
        }
    }
}
