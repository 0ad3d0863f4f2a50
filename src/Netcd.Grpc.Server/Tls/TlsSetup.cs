using Netcd.Native.Tls;

namespace Netcd.Grpc.Server.Tls;

/// <summary>What the handshakes of a server share while its certificate, key and CA file stay the same.</summary>
internal sealed record TlsSetup(TlsMaterial Material, TlsContext Context, VerifiedClients Clients);
