namespace Netcd.Tls.Serving;

/// <summary>etcd's TLS flags for a group of listeners (client or peer).</summary>
public sealed record TlsServerOptions : TlsOptions
{
    /// <summary><c>--client-cert-auth</c>. Without a CA file, the system's CAs are used, as in Go.</summary>
    public bool ClientCertAuth { get; init; }

    /// <summary>
    /// <c>--client-crl-file</c>: a revocation list in DER or PEM. A client is rejected if it sends a certificate whose
    /// serial number is in it.
    /// </summary>
    public string CrlFile { get; init; } = "";

    /// <summary>Whether clients must send a certificate that can be verified. A CA file alone requires it.</summary>
    public bool RequiresClientCertificate => ClientCertAuth || TrustedCAFile.Length > 0;
}
