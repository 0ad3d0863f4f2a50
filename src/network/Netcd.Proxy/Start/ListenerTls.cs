using System.Security.Authentication;
using Netcd.CommandLine;
using Netcd.Disk;
using Netcd.Proxy.Logging;
using Netcd.Tls;
using Netcd.Tls.Files;
using Netcd.Tls.Serving;

namespace Netcd.Proxy.Start;

/// <summary>The TLS configuration between clients and the proxy, from the flags.</summary>
internal sealed class ListenerTls
{
    private ListenerTls(TlsServerOptions options, bool isSelfSigned)
    {
        Options = options;
        IsSelfSigned = isSelfSigned;
    }

    public TlsServerOptions Options { get; }

    /// <summary>
    /// Whether the certificate is self-signed. Nobody can verify it then, including the proxy's own client.
    /// </summary>
    public bool IsSelfSigned { get; }

    /// <summary>Reads the TLS flags. Returns null for plaintext.</summary>
    /// <exception cref="TlsConfigurationException">A file or flag is invalid.</exception>
    public static ListenerTls? Of(Invocation invocation, TimeProvider time, ProxyLog log)
    {
        var (certificate, key) = (FileOf(invocation, "cert-file"), FileOf(invocation, "key-file"));
        var trusted = FileOf(invocation, "trusted-ca-file");
        var isSelfSigned = false;
        if (certificate.Length == 0 && key.Length == 0 && trusted.Length == 0)
        {
            if (!invocation.Bool("auto-tls"))
            {
                return null;
            }

            isSelfSigned = true;
            (certificate, key) = SelfSignedCertificate.Ensure(
                Path.Combine(Path.GetFullPath(invocation.Text("data-dir")), "fixtures", "proxy"),
                [invocation.Text("listen-addr")],
                (uint)invocation.Unsigned("self-signed-cert-validity"),
                isClientToo: false,
                time,
                new HostLogger(log));
        }

        var options = new TlsServerOptions
        {
            CertFile = certificate,
            KeyFile = key,
            TrustedCAFile = trusted,
            CrlFile = FileOf(invocation, "client-crl-file"),
            CipherSuites = invocation.List("listen-cipher-suites"),
            MinVersion = Version(invocation.Text("tls-min-version")),
            MaxVersion = Version(invocation.Text("tls-max-version")),
        };
        if (CipherSuites.Validate(options.CipherSuites) is { } problem)
        {
            throw new TlsConfigurationException(problem);
        }

        log.Info("gRPC proxy server TLS", ("tls-info", Describe(certificate, key, trusted)));
        return new ListenerTls(options, isSelfSigned);
    }

    /// <summary>Formats TLS files like TLSInfo.String in client/pkg/transport.</summary>
    public static string Describe(string certificate, string key, string trusted) =>
        $"cert = {certificate}, key = {key}, client-cert=, client-key=, trusted-ca = {trusted}, "
        + "client-cert-auth = false, crl-file = ";

    /// <summary>Returns the file of a flag, with the path in the form that the framework needs.</summary>
    public static string FileOf(Invocation invocation, string flag) => SystemPath.Of(invocation.Text(flag));

    private static SslProtocols Version(string name) => name switch
    {
        "TLS1.2" => SslProtocols.Tls12,
        "TLS1.3" => SslProtocols.Tls13,
        _ => SslProtocols.None,
    };
}
