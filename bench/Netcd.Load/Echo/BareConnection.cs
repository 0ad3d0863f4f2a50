using System.Buffers;
using System.Net.Sockets;
using Netcd.Native.Tls;

namespace Netcd.Load.Echo;

/// <summary>A blocking socket, with OpenSSL on top if there is a context. It accepts every certificate.</summary>
internal sealed class BareConnection(Socket socket, TlsContext? context) : IDisposable
{
    private const int RequestBytesMax = 4096;
    private const int RecordsBytes = 32 * 1024;
    private const int SentAtOnceBytes = 256 * 1024;

    // The server has one thread.
    private static readonly byte[] Records = new byte[RecordsBytes];
    private static readonly ArrayBufferWriter<byte> Output = new(2 * SentAtOnceBytes);

    private readonly TlsSession? _tls = context is null ? null : new TlsSession(context);
    private readonly byte[] _request = new byte[RequestBytesMax + RecordsBytes + TlsSession.RecordBytesMax];
    private bool _hasShakenHands;

    public Socket Socket => socket;

    public bool HasTls => _tls is not null;

    /// <summary>What the last request asks for.</summary>
    public EchoStep Step => EchoStep.Read(_request);

    /// <summary>The last request.</summary>
    public ReadOnlySpan<byte> Request => _request.AsSpan(0, Step.RequestBytes);

    /// <summary>Receives a request. Returns false if the client has left.</summary>
    public bool TryReceive()
    {
        for (var filled = 0; filled < EchoStep.HeadBytes || filled < Step.RequestBytes;)
        {
            var room = _request.AsSpan(filled);
            var count = socket.Receive(_tls is null ? room : Records);
            if (count == 0)
            {
                return false;
            }

            filled += _tls is null ? count : Decrypt(_tls, Records.AsSpan(0, count), room);
        }

        return true;
    }

    public void Send(ReadOnlySpan<byte> message)
    {
        if (_tls is null)
        {
            socket.Send(message);
            return;
        }

        for (var sent = 0; sent < message.Length; sent += SentAtOnceBytes)
        {
            _tls.Encrypt(message[sent..Math.Min(message.Length, sent + SentAtOnceBytes)], Output);
            SendOutput();
        }
    }

    public void Dispose()
    {
        _tls?.Dispose();
        socket.Dispose();
    }

    private int Decrypt(TlsSession tls, ReadOnlySpan<byte> records, Span<byte> content)
    {
        var consumed = 0;
        if (!_hasShakenHands)
        {
            _hasShakenHands = tls.Handshake(records, out consumed, Output, static _ => CertificateVerdict.Accepted);
            SendOutput();
        }

        return tls.Decrypt(records[consumed..], content, Output);
    }

    private void SendOutput()
    {
        socket.Send(Output.WrittenSpan);
        Output.ResetWrittenCount();
    }
}
