using System.Runtime.InteropServices;

namespace Netcd.Native.Tls;

/// <summary>
/// Exempts the CAs and signatures in the certificates that we send from the system's security level. The other side
/// judges those, and may have another chain than the weak one. The level still applies to our key and the protocol.
/// </summary>
internal static unsafe class TlsSecurityLevel
{
    // SSL_SECOP_CA_KEY and SSL_SECOP_CA_MD.
    private const int KeyOfAuthority = 0x60011;
    private const int HashOfSignature = 0x60012;

    // OpenSSL's own check, which is the same function for every context.
    private static delegate* unmanaged<nint, nint, int, int, int, nint, nint, int> _usual;

    public static void ExemptChain(TlsContext context)
    {
        _usual = LibSsl.SSL_CTX_get_security_callback(context);
        LibSsl.SSL_CTX_set_security_callback(context, &Allows);
    }

    [UnmanagedCallersOnly]
    private static int Allows(nint session, nint context, int operation, int bits, int id, nint subject, nint state) =>
        operation is KeyOfAuthority or HashOfSignature
            ? 1
            : _usual(session, context, operation, bits, id, subject, state);
}
