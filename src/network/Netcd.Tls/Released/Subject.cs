using System.ComponentModel;
using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Certificates;

namespace Netcd.Grpc.Tls;

/// <summary>Reads the subject of a certificate.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Subject
{
    /// <summary>
    /// Returns the common name of the subject as Go does: the last one, or an empty string if there is none.
    /// </summary>
    public static string CommonName(X509Certificate2 certificate) =>
        new DistinguishedName(certificate.SubjectName.RawData).CommonName;
}
