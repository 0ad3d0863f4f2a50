using System.Net.Security;
using System.Runtime.InteropServices;
using System.Security.Authentication;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Native.Tls;

/// <summary>
/// OpenSSL's SSL_CTX: the settings that the sessions of a server or a client share. Immutable and thread safe. Sessions
/// stay usable after it is disposed. The system's OpenSSL configuration decides on everything not set here.
/// </summary>
public sealed unsafe class TlsContext : SafeHandleZeroOrMinusOneIsInvalid
{
    // Commands of SSL_CTX_ctrl.
    internal const int SetGroups = 92;
    private const int SetMode = 33;
    private const int SetSessionCache = 44;
    private const int AddChainCertificate = 89;
    private const int SetLowestVersion = 123;
    private const int SetHighestVersion = 124;

    private const int NoAutomaticChain = 0x8;
    private const int ReleaseBuffers = 0x10;

    private const ulong NoTicket = 0x4000;
    private const ulong NoCompression = 0x20000;
    private const ulong ChaChaIfClientPrefersIt = 0x200000;
    private const ulong ServerPreference = 0x400000;
    private const ulong NoRenegotiation = 0x40000000;

    // In both directions, from OpenSSL 3.2 on. Go has none.
    private const ulong NoCertificateCompression = 0x300000000;

    // SSL_VERIFY_PEER and SSL_VERIFY_FAIL_IF_NO_PEER_CERT.
    private const int RequireCertificate = 0x3;

    private const int ProtocolSelected = 0;
    private const int NoCommonProtocol = 2;

    // The names share a length of 16 bits with other extensions. If they do not fit, none is sent.
    private const int AuthorityNameBytesMax = 60_000;

    // Go's groups for the key exchange; the first list that OpenSSL knows applies. OpenSSL would also offer finite
    // fields, with which one hello of a stranger costs up to half a second. ML-KEM and the asterisk for a group whose
    // key a client sends at once need OpenSSL 3.5. In FIPS mode there is no X25519.
    private static readonly string[] Groups =
        ["*X25519MLKEM768:*X25519:P-256:P-384:P-521", "X25519:P-256:P-384:P-521", "P-256:P-384:P-521"];

    /// <exception cref="AuthenticationException">OpenSSL rejects a setting, such as a short key.</exception>
    public TlsContext(TlsContextOptions options)
        : base(ownsHandle: true)
    {
        IsServer = options.IsServer;
        LibSsl.ERR_clear_error();
        SetHandle(LibSsl.SSL_CTX_new(LibSsl.TLS_method()));
        Check(!IsInvalid);
        try
        {
            SetProtocol(options);
            SetCertificates(options);
            SetVerification(options);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    internal bool IsServer { get; }

    protected override bool ReleaseHandle()
    {
        LibSsl.SSL_CTX_free(handle);
        return true;
    }

    private static void Check(bool hasWorked)
    {
        if (!hasWorked)
        {
            throw new AuthenticationException(LibSsl.TakeError());
        }
    }

    // The suites of TLS 1.3 have the numbers 0x13xx.
    private static string Names(IEnumerable<TlsCipherSuite> suites, bool ofTls13) => string.Join(
        ':',
        suites.Where(suite => (int)suite >> 8 == 0x13 == ofTls13)
            .Select(static suite => Marshal.PtrToStringUTF8(LibSsl.OPENSSL_cipher_name(suite.ToString())))
            .Where(static name => name != "(NONE)"));

    // Selects h2 or http/1.1, as the session prefers, from names that each follow their length (RFC 7301).
    [UnmanagedCallersOnly]
    private static int SelectProtocol(nint session, byte** name, byte* length, byte* offer, uint offerBytes, nint state)
    {
        var result = NoCommonProtocol;
        var first = TlsCall.IsHttp1Preferred ? "http/1.1"u8 : "h2"u8;
        var second = TlsCall.IsHttp1Preferred ? "h2"u8 : "http/1.1"u8;
        for (var at = 0; at < offerBytes && at + 1 + offer[at] <= offerBytes; at += 1 + offer[at])
        {
            var offered = new ReadOnlySpan<byte>(offer + at + 1, offer[at]);
            if (offered.SequenceEqual(first) || (result != ProtocolSelected && offered.SequenceEqual(second)))
            {
                *name = offer + at + 1;
                *length = offer[at];
                result = ProtocolSelected;
            }
        }

        return result;
    }

    private void SetProtocol(TlsContextOptions options)
    {
        // A resumed session would still be based on the old CA file or revocation list, so there is no resumption.
        LibSsl.SSL_CTX_set_options(
            this,
            NoTicket | NoCompression | NoCertificateCompression | NoRenegotiation | ServerPreference
                | ChaChaIfClientPrefersIt);
        LibSsl.SSL_CTX_ctrl(this, SetSessionCache, 0, 0);
        Check(LibSsl.SSL_CTX_set_num_tickets(this, 0) == 1);

        // An idle session holds no buffers.
        LibSsl.SSL_CTX_ctrl(this, SetMode, ReleaseBuffers | NoAutomaticChain, 0);
        var suites = Names(options.CipherSuites, ofTls13: false);
        var hasTls12 = options.AllowsTls12 && suites.Length > 0;
        Check(!hasTls12 || LibSsl.SSL_CTX_set_cipher_list(this, suites) == 1);
        Check(LibSsl.SSL_CTX_set_ciphersuites(this, Names(options.CipherSuites, ofTls13: true)) == 1);
        var lowest = hasTls12 ? TlsSession.Tls12Number : TlsSession.Tls13Number;
        var highest = options.AllowsTls13 ? TlsSession.Tls13Number : TlsSession.Tls12Number;
        Check(LibSsl.SSL_CTX_ctrl(this, SetLowestVersion, lowest, 0) == 1);
        Check(LibSsl.SSL_CTX_ctrl(this, SetHighestVersion, highest, 0) == 1);
        Check(Array.Exists(Groups, list => LibSsl.SSL_CTX_ctrl(this, SetGroups, 0, list) == 1));
        LibSsl.ERR_clear_error();
        LibSsl.SSL_CTX_set_alpn_select_cb(this, &SelectProtocol, 0);
        if (options is { IsServer: true, AllowsTls13: true })
        {
            LibSsl.SSL_CTX_set_client_hello_cb(this, &KeyExchangeChoice.OnClientHello, 0);
        }
    }

    // OpenSSL takes references of its own to the certificates and the key.
    private void SetCertificates(TlsContextOptions options)
    {
        TlsSecurityLevel.ExemptChain(this);
        for (var i = 0; i < options.Chain.Count; i++)
        {
            fixed (byte* start = options.Chain[i])
            {
                var position = start;
                var certificate = LibSsl.d2i_X509(0, &position, options.Chain[i].Length);
                Check(certificate != 0);
                var result = i == 0
                    ? LibSsl.SSL_CTX_use_certificate(this, certificate)
                    : LibSsl.SSL_CTX_ctrl(this, AddChainCertificate, 1, certificate);
                LibSsl.X509_free(certificate);
                Check(result == 1);
            }
        }

        Check(options.Key is null || LibSsl.SSL_CTX_use_PrivateKey(this, options.Key) == 1);
    }

    // The session's caller decides on certificates. OpenSSL's own verification is never used.
    private void SetVerification(TlsContextOptions options)
    {
        if (options is { IsServer: true, RequiresClientCertificate: false })
        {
            return;
        }

        LibSsl.SSL_CTX_set_verify(this, RequireCertificate, 0);
        LibSsl.SSL_CTX_set_cert_verify_callback(this, &TlsCall.Verify, 0);
        if (options.AuthorityNames.Sum(static name => name.Length + 2L) is 0 or > AuthorityNameBytesMax)
        {
            return;
        }

        // The context owns the list and its names.
        var names = LibSsl.OPENSSL_sk_new_null();
        Check(names != 0);
        LibSsl.SSL_CTX_set_client_CA_list(this, names);
        foreach (var encoded in options.AuthorityNames)
        {
            fixed (byte* start = encoded.Span)
            {
                var position = start;
                var name = LibSsl.d2i_X509_NAME(0, &position, encoded.Length);
                Check(name == 0 || LibSsl.OPENSSL_sk_push(names, name) > 0);
                LibSsl.ERR_clear_error();
            }
        }
    }
}
