namespace Netcd.Client;

/// <summary>
/// Certificates and keys from files, as for etcdctl's flags. The files are read again for each new connection, so
/// a renewed certificate or CA needs no restart.
/// </summary>
/// <example>
/// <code>
/// var options = new EtcdClientOptions
/// {
///     Endpoints = ["https://127.0.0.1:2379"],
///     Tls = new EtcdTlsOptions
///     {
///         CaFile = "/etc/kubernetes/pki/etcd/ca.crt",
///         CertificateFile = "/etc/kubernetes/pki/apiserver-etcd-client.crt",
///         KeyFile = "/etc/kubernetes/pki/apiserver-etcd-client.key",
///     },
/// };
/// </code>
/// </example>
public sealed record EtcdTlsOptions
{
    /// <summary>
    /// PEM file with the CA certificates that servers are verified with; null means the system's CAs.
    /// </summary>
    public string? CaFile { get; init; }

    /// <summary>PEM file with the client's certificate, and its chain if it has one.</summary>
    public string? CertificateFile { get; init; }

    /// <summary>PEM file with the certificate's private key.</summary>
    public string? KeyFile { get; init; }

    /// <summary>The name that the server's certificate must contain; null means the endpoint's host.</summary>
    public string? ServerName { get; init; }

    /// <summary>Whether to accept any server certificate. For tests only.</summary>
    public bool InsecureSkipVerify { get; init; }
}
