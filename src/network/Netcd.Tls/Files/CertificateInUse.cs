using Netcd.Tls.Certificates;

namespace Netcd.Tls.Files;

/// <summary>A certificate that this process sends or trusts.</summary>
/// <param name="File">The file that contains it.</param>
/// <param name="IsAuthority">False for our own certificate, true for all others.</param>
/// <param name="Certificate">The certificate.</param>
public sealed record CertificateInUse(string File, bool IsAuthority, Certificate Certificate);
