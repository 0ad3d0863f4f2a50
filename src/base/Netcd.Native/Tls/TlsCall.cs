using System.Buffers;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;

namespace Netcd.Native.Tls;

/// <summary>
/// The current thread's call into OpenSSL, and the callbacks through which OpenSSL takes received bytes, hands out
/// records and asks about certificates. No exception may pass through OpenSSL, so <see cref="End"/> throws it later.
/// </summary>
internal sealed unsafe class TlsCall
{
    private const int SourceOrSink = 0x400;
    private const int ShouldRetryRead = 0x09;
    private const int FlushCommand = 11;
    private const int HandshakeContent = 22;
    private const byte CertificateMessage = 11;

    private static readonly Lazy<nint> Method = new(CreateMethod);

    [ThreadStatic]
    private static TlsCall? _current;

    private byte* _input;
    private IBufferWriter<byte>? _output;
    private Func<byte[][], CertificateVerdict>? _verify;
    private byte[]? _certificateMessage;
    private Exception? _failure;

    /// <summary>Number of received bytes that OpenSSL has not taken.</summary>
    internal int InputBytes { get; private set; }

    /// <summary>Whether OpenSSL has asked for more bytes than were there.</summary>
    internal bool IsStarved { get; private set; }

    /// <summary>
    /// Number of reads that OpenSSL may still complete; the next one fails. A record takes two, one for its header and
    /// one for its body.
    /// </summary>
    internal int ReadsLeft { get; set; }

    /// <summary>Set for each step of a handshake: <see cref="TlsSession.PrefersHttp1"/>.</summary>
    internal bool PrefersHttp1 { get; set; }

    /// <summary>The setting of the handshake that runs on this thread.</summary>
    internal static bool IsHttp1Preferred => _current is { PrefersHttp1: true };

    /// <summary>Returns a BIO that uses the callbacks; 0 if there is no memory.</summary>
    internal static nint NewBio()
    {
        var bio = LibSsl.BIO_new(Method.Value);
        if (bio != 0)
        {
            LibSsl.BIO_set_init(bio, 1);
        }

        return bio;
    }

    /// <summary>Begins a call. The input must stay pinned until <see cref="End"/>.</summary>
    internal static TlsCall Begin(
        byte* input, int inputBytes, IBufferWriter<byte> output, Func<byte[][], CertificateVerdict>? verify = null)
    {
        var call = _current ??= new TlsCall();
        call._input = input;
        call.InputBytes = inputBytes;
        call._output = output;
        call._verify = verify;
        call.IsStarved = false;
        call.ReadsLeft = int.MaxValue;
        return call;
    }

    /// <summary>Keeps the message with the other side's certificates, which the same call then verifies.</summary>
    [UnmanagedCallersOnly]
    internal static void Observe(int isSent, int version, int type, byte* bytes, nuint length, nint session, nint state)
    {
        if (isSent == 0 && type == HandshakeContent && length > 0 && bytes[0] == CertificateMessage)
        {
            _current?._certificateMessage = new ReadOnlySpan<byte>(bytes, (int)length).ToArray();
        }
    }

    /// <summary>Decides on the other side's certificates. OpenSSL then checks that it has the key.</summary>
    [UnmanagedCallersOnly]
    internal static int Verify(nint store, nint state)
    {
        var call = _current;
        var verdict = CertificateVerdict.Rejected;
        try
        {
            // The stack has the certificates as they were sent, the sender's own first.
            var stack = LibSsl.X509_STORE_CTX_get0_untrusted(store);
            var chain = new byte[LibSsl.OPENSSL_sk_num(stack)][];
            ReadOnlySpan<byte> rest = call?._certificateMessage;
            for (var i = 0; i < chain.Length; i++)
            {
                // OpenSSL also reads lengths that are not DER, and writes them correctly. Go cannot parse those.
                var encoded = Encode(LibSsl.OPENSSL_sk_value(stack, i));
                var start = rest.IndexOf(encoded);
                chain[i] = start < 0 ? [] : encoded;
                rest = start < 0 ? [] : rest[(start + encoded.Length)..];
            }

            verdict = call?._verify?.Invoke(chain) ?? CertificateVerdict.Rejected;
        }
        catch (Exception failure)
        {
            call?._failure = failure;
        }

        LibSsl.X509_STORE_CTX_set_error(store, (int)verdict);
        return verdict == CertificateVerdict.Accepted ? 1 : 0;
    }

    internal void End()
    {
        _input = null;
        _output = null;
        _verify = null;
        _certificateMessage = null;
        if (_failure is { } failure)
        {
            _failure = null;
            LibSsl.ERR_clear_error();
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    private static byte[] Encode(nint certificate)
    {
        var encoded = new byte[LibSsl.i2d_X509(certificate, null)];
        fixed (byte* start = encoded)
        {
            var position = start;
            return LibSsl.i2d_X509(certificate, &position) == encoded.Length
                ? encoded
                : throw new IOException(LibSsl.TakeError());
        }
    }

    // The method and its name live as long as the process.
    private static nint CreateMethod()
    {
        var method = LibSsl.BIO_meth_new(SourceOrSink, Marshal.StringToCoTaskMemUTF8("netcd"));
        return method != 0 && LibSsl.BIO_meth_set_read(method, &Read) == 1
            && LibSsl.BIO_meth_set_write(method, &Write) == 1 && LibSsl.BIO_meth_set_ctrl(method, &Control) == 1
            ? method
            : throw new IOException(LibSsl.TakeError());
    }

    [UnmanagedCallersOnly]
    private static int Read(nint bio, byte* buffer, int length)
    {
        var call = _current;
        if (call is null || call._input is null || call.InputBytes == 0)
        {
            call?.IsStarved = true;
            LibSsl.BIO_set_flags(bio, ShouldRetryRead);
            return -1;
        }

        if (call.ReadsLeft == 0)
        {
            return -1;
        }

        var count = Math.Min(length, call.InputBytes);
        call.ReadsLeft -= count == length ? 1 : 0;
        new ReadOnlySpan<byte>(call._input, count).CopyTo(new Span<byte>(buffer, length));
        call._input += count;
        call.InputBytes -= count;
        return count;
    }

    [UnmanagedCallersOnly]
    private static int Write(nint bio, byte* bytes, int length)
    {
        if (_current is not { _output: { } output } call)
        {
            return -1;
        }

        try
        {
            output.Write(new ReadOnlySpan<byte>(bytes, length));
            return length;
        }
        catch (Exception failure)
        {
            call._failure = failure;
            return -1;
        }
    }

    [UnmanagedCallersOnly]
    private static nint Control(nint bio, int command, nint number, nint pointer) => command == FlushCommand ? 1 : 0;
}
