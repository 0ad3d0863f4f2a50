using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Netcd.Native.Tls;

/// <summary>
/// Asks a client of TLS 1.3 for a quicker kind of key, if it has only sent keys of P-384 or P-521 but supports
/// P-256. That takes one more round trip. OpenSSL 3.0 needs 3 ms for P-384, and 0.1 ms for X25519.
/// </summary>
/// <remarks>It does so only if the system's security level allows P-256.</remarks>
internal static unsafe class KeyExchangeChoice
{
    // The numbers of extensions and groups in RFC 8446.
    private const int SupportedGroups = 10;
    private const int SupportedVersions = 43;
    private const int KeyShares = 51;
    private const int P256 = 23;
    private const int P384 = 24;
    private const int P521 = 25;

    // Higher levels forbid the quick groups.
    private const int SecurityLevelMax = 3;
    private const int Continue = 1;

    // The first list that OpenSSL knows applies, as for the context. If it knows none, the context's groups stay.
    private static readonly string[] QuickGroups = ["X25519MLKEM768:X25519:P-256", "X25519:P-256", "P-256"];

    [UnmanagedCallersOnly]
    internal static int OnClientHello(nint session, int* alert, nint state)
    {
        // In TLS 1.2, the groups would also limit the curve of the client's certificate.
        if (HasOnlySlowKeys(Extension(session, KeyShares, lengthBytes: 2))
            && Has(Extension(session, SupportedVersions, lengthBytes: 1), TlsSession.Tls13Number)
            && Has(Extension(session, SupportedGroups, lengthBytes: 2), P256)
            && LibSsl.SSL_get_security_level(session) <= SecurityLevelMax)
        {
            _ = Array.Exists(QuickGroups, list => LibSsl.SSL_ctrl(session, TlsContext.SetGroups, 0, list) == 1);
            LibSsl.ERR_clear_error();
        }

        return Continue;
    }

    // Returns the extension's list without its length. OpenSSL refuses a malformed one afterwards.
    private static ReadOnlySpan<byte> Extension(nint session, uint type, int lengthBytes) =>
        LibSsl.SSL_client_hello_get0_ext(session, type, out var bytes, out var length) == 1 && (int)length > lengthBytes
            ? new ReadOnlySpan<byte>(bytes + lengthBytes, (int)length - lengthBytes)
            : [];

    private static bool Has(ReadOnlySpan<byte> numbers, int wanted)
    {
        for (; numbers.Length >= 2; numbers = numbers[2..])
        {
            if (BinaryPrimitives.ReadUInt16BigEndian(numbers) == wanted)
            {
                return true;
            }
        }

        return false;
    }

    // Each share has a group, a length and a key.
    private static bool HasOnlySlowKeys(ReadOnlySpan<byte> shares)
    {
        var hasAny = !shares.IsEmpty;
        while (shares.Length >= 4 && BinaryPrimitives.ReadUInt16BigEndian(shares) is P384 or P521)
        {
            shares = shares[Math.Min(shares.Length, 4 + BinaryPrimitives.ReadUInt16BigEndian(shares[2..]))..];
        }

        return hasAny && shares.IsEmpty;
    }
}
