using System.Security.Authentication;

namespace Netcd.Tls;

/// <summary>
/// What servers and clients have in common of etcd's TLS flags. The files are read again for each handshake.
/// </summary>
public abstract record TlsOptions
{
    /// <summary><c>--cert-file</c>: a PEM file with our certificate first. All of its certificates are sent.</summary>
    public string CertFile { get; init; } = "";

    /// <summary><c>--key-file</c>: a PEM file with an RSA, ECDSA or Ed25519 key that is not encrypted.</summary>
    public string KeyFile { get; init; } = "";

    /// <summary><c>--trusted-ca-file</c>: a PEM file with CA certificates. If empty, the system's are used.</summary>
    public string TrustedCAFile { get; init; } = "";

    /// <summary><c>--peer-cert-allowed-cn</c>. If empty, all are allowed.</summary>
    public IReadOnlyList<string> AllowedCommonNames { get; init; } = [];

    /// <summary><c>--client-cert-allowed-hostname</c>. If empty, all are allowed.</summary>
    public IReadOnlyList<string> AllowedHostnames { get; init; } = [];

    /// <summary><c>--cipher-suites</c> for TLS 1.2, with Go's names. If empty, Go's default list is used.</summary>
    public IReadOnlyList<string> CipherSuites { get; init; } = [];

    public SslProtocols MinVersion { get; init; } = SslProtocols.Tls12;

    /// <summary>The highest TLS version; None means the newest.</summary>
    public SslProtocols MaxVersion { get; init; } = SslProtocols.None;

    internal bool AllowsTls12 => MinVersion != SslProtocols.Tls13;

    internal bool AllowsTls13 => MaxVersion != SslProtocols.Tls12;

    /// <summary>etcd's error for a certificate without a key, or the other way round.</summary>
    internal string IncompletePair => $"KeyFile and CertFile must both be present[key: {KeyFile}, cert: {CertFile}]";

    /// <summary>Whether nobody verifies our certificate, so that it works after its end.</summary>
    public bool IsUnverified { get; init; }
}
