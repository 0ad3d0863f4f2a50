namespace Netcd.Native.Tls;

/// <summary>
/// The decision on the other side's certificates. The values are OpenSSL's X509_V codes, which select the alert.
/// </summary>
public enum CertificateVerdict
{
    Accepted = 0,
    Expired = 10,
    UnknownAuthority = 20,
    Rejected = 28,
}
