using System.Buffers;
using System.Net.Security;
using System.Runtime.InteropServices;
using System.Security.Authentication;
using Netcd.Base;

namespace Netcd.Native.Tls;

/// <summary>
/// Our side of one TLS connection, in OpenSSL. It does no I/O: the caller passes the received bytes in, and
/// sends the output of all calls in the order of the calls. Not thread safe. It must be disposed.
/// </summary>
public sealed unsafe class TlsSession : IDisposable
{
    /// <summary>The largest content of a record.</summary>
    public const int RecordBytesMax = 16 * 1024;

    internal const int Tls12Number = 0x303;
    internal const int Tls13Number = 0x304;

    private const int ReceivedShutdown = 2;
    private const int SetServerName = 55;

    // At most 16 records without content, such as updates of the keys, may precede one with content. OpenSSL would
    // process any number of them in one call, and so keep the thread from its other connections.
    private const int ReadsForContentMax = 2 * (16 + 1);

    private readonly bool _isServer;
    private nint _session;
    private int _readsLeft = ReadsForContentMax;

    // After a fatal error, OpenSSL must not be asked to send anything.
    private bool _hasFailed;

    /// <exception cref="AuthenticationException">OpenSSL has no memory.</exception>
    public TlsSession(TlsContext context)
    {
        _isServer = context.IsServer;
        _session = LibSsl.SSL_new(context);
        var bio = _session == 0 ? 0 : TlsCall.NewBio();
        if (bio == 0)
        {
            Dispose();
            throw new AuthenticationException(LibSsl.TakeError());
        }

        LibSsl.SSL_set_bio(_session, bio, bio);
        LibSsl.SSL_set_msg_callback(_session, &TlsCall.Observe);
    }

    /// <summary>Whether a server selects HTTP/1.1 for a client that offers HTTP/2 too.</summary>
    public bool PrefersHttp1 { get; init; }

    /// <summary>Whether the other side has sent its closing alert.</summary>
    public bool HasPeerEnded { get; private set; }

    /// <summary>The host name that the client requested; empty if there is none.</summary>
    public string ServerName => Marshal.PtrToStringUTF8(LibSsl.SSL_get_servername(Open, 0)) ?? "";

#pragma warning disable CA5397 // This reports the version; it selects none.
    public SslProtocols Protocol => LibSsl.SSL_version(Open) == Tls13Number ? SslProtocols.Tls13 : SslProtocols.Tls12;
#pragma warning restore CA5397

    /// <summary>The suite in use. Valid after the handshake.</summary>
    public TlsCipherSuite CipherSuite =>
        (TlsCipherSuite)LibSsl.SSL_CIPHER_get_protocol_id(LibSsl.SSL_get_current_cipher(Open));

    private nint Open => _session != 0 ? _session : throw new ObjectDisposedException(nameof(TlsSession));

    /// <summary>Returns the protocol that ALPN selected; empty if there is none.</summary>
    public byte[] ApplicationProtocol()
    {
        LibSsl.SSL_get0_alpn_selected(Open, out var name, out var length);
        return new ReadOnlySpan<byte>(name, (int)length).ToArray();
    }

    /// <summary>Sets what a client asks for. Call this before the handshake.</summary>
    /// <param name="serverName">The server's host name; empty for an address.</param>
    /// <param name="protocols">The names for ALPN, each after its length.</param>
    /// <exception cref="AuthenticationException">The name is too long.</exception>
    public void Request(string serverName, ReadOnlySpan<byte> protocols)
    {
        if ((serverName.Length > 0 && LibSsl.SSL_ctrl(Open, SetServerName, 0, serverName) != 1)
            || (!protocols.IsEmpty && LibSsl.SSL_set_alpn_protos(Open, protocols, (uint)protocols.Length) != 0))
        {
            throw new AuthenticationException(LibSsl.TakeError());
        }
    }

    /// <summary>Continues the handshake. Returns true when it is complete; otherwise all input was consumed.</summary>
    /// <param name="received">Bytes from the other side. A client begins with none.</param>
    /// <param name="consumed">The number of bytes that belong to the handshake.</param>
    /// <param name="output">Gets the bytes for the other side, after a failure the alert.</param>
    /// <param name="verify">Decides on the other side's certificates, which it gets in DER as they were sent.</param>
    /// <exception cref="AuthenticationException">The handshake failed. The message is OpenSSL's.</exception>
    public bool Handshake(
        ReadOnlySpan<byte> received,
        out int consumed,
        IBufferWriter<byte> output,
        Func<byte[][], CertificateVerdict> verify)
    {
        var session = Open;
        LibSsl.ERR_clear_error();
        fixed (byte* input = received)
        {
            var call = TlsCall.Begin(input, received.Length, output, verify);
            call.PrefersHttp1 = PrefersHttp1;
            var isComplete = (_isServer ? LibSsl.SSL_accept(session) : LibSsl.SSL_connect(session)) == 1;
            consumed = received.Length - call.InputBytes;
            _hasFailed |= !isComplete && !call.IsStarved;
            if (isComplete)
            {
                LibSsl.SSL_set_msg_callback(session, null);
            }

            call.End();
            return _hasFailed ? throw new AuthenticationException(LibSsl.TakeError()) : isComplete;
        }
    }

    /// <summary>Consumes all received bytes, and returns the length of the content of the completed records.</summary>
    /// <param name="received">Bytes from the other side.</param>
    /// <param name="content">
    /// Gets the content. It must be longer than the input by <see cref="RecordBytesMax"/>, because the first record
    /// may have begun earlier.
    /// </param>
    /// <param name="output">Gets what the protocol itself answers: an alert, or an update of the keys.</param>
    /// <exception cref="IOException">
    /// A record is invalid, too many in a row have no content, or the other side has sent a fatal alert.
    /// </exception>
    public int Decrypt(ReadOnlySpan<byte> received, Span<byte> content, IBufferWriter<byte> output)
    {
        Invariant.Check(content.Length >= received.Length + RecordBytesMax);
        var session = Open;
        var (length, count) = (0, 1);
        fixed (byte* input = received)
        {
            // OpenSSL does not read ahead, so it has no complete record left once the input is used up.
            var call = TlsCall.Begin(input, received.Length, output);
            while (count > 0 && call.InputBytes > 0)
            {
                call.ReadsLeft = _readsLeft;
                count = LibSsl.SSL_read(session, content[length..], content.Length - length);
                _readsLeft = count > 0 ? ReadsForContentMax : call.ReadsLeft;
                length += Math.Max(count, 0);
            }

            var hasEnded = count <= 0 && !call.IsStarved;
            call.End();
            var reason = hasEnded ? LibSsl.TakeError() : "";

            // A fatal alert sets the same flag as the closing one, but also leaves an error.
            HasPeerEnded |= hasEnded && (LibSsl.SSL_get_shutdown(session) & ReceivedShutdown) != 0
                && !reason.Contains(" alert ", StringComparison.Ordinal);
            _hasFailed |= hasEnded && !HasPeerEnded;
            return !_hasFailed ? length
                : throw new IOException(_readsLeft == 0 ? "tls: too many ignored records" : $"tls: {reason}");
        }
    }

    /// <summary>Writes the content as records.</summary>
    /// <exception cref="IOException">The session has failed.</exception>
    public void Encrypt(ReadOnlySpan<byte> content, IBufferWriter<byte> output)
    {
        var session = Open;
        var call = TlsCall.Begin(null, 0, output);
        _hasFailed = _hasFailed || LibSsl.SSL_write(session, content, content.Length) != content.Length;
        call.End();
        if (_hasFailed)
        {
            throw new IOException($"tls: {LibSsl.TakeError()}");
        }
    }

    /// <summary>Writes the closing alert, which tells the end from a broken connection.</summary>
    public void ShutDown(IBufferWriter<byte> output)
    {
        if (!_hasFailed)
        {
            var session = Open;
            var call = TlsCall.Begin(null, 0, output);
            _ = LibSsl.SSL_shutdown(session);
            LibSsl.ERR_clear_error();
            call.End();
        }
    }

    public void Dispose()
    {
        LibSsl.SSL_free(_session);
        _session = 0;
    }
}
