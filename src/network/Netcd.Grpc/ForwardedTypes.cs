using System.Runtime.CompilerServices;
using Netcd.Grpc.Tls;

// Programs that were compiled against a released client library look for these types in this assembly.
[assembly: TypeForwardedTo(typeof(CertificateTrust))]
[assembly: TypeForwardedTo(typeof(ClientTls))]
[assembly: TypeForwardedTo(typeof(OwnCertificate))]
[assembly: TypeForwardedTo(typeof(PemCertificates))]
[assembly: TypeForwardedTo(typeof(PemFile))]
[assembly: TypeForwardedTo(typeof(PemText))]
[assembly: TypeForwardedTo(typeof(Subject))]
[assembly: TypeForwardedTo(typeof(TlsAlert))]
[assembly: TypeForwardedTo(typeof(WatchedFile))]
