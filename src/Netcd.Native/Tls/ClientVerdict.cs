namespace Netcd.Native.Tls;

/// <summary>
/// The decision on a client's certificates. The values are OpenSSL's X509_V codes, which select the alert.
/// </summary>
public enum ClientVerdict
{
    Accepted = 0,
    Expired = 10,
    UnknownAuthority = 20,
    Rejected = 28,
}
