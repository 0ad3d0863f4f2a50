using System.Buffers;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Authentication;
using Netcd.Native.Sockets;
using Netcd.Native.Tls;

namespace Netcd.Load.Polling;

/// <summary>A socket of a <see cref="PollLoop"/>, with OpenSSL on top if there is a session.</summary>
/// <param name="loop">The loop, to which the caller adds this.</param>
/// <param name="socket">A connected socket.</param>
/// <param name="tls">A session that has not begun its handshake.</param>
/// <param name="verify">Decides on the other side's certificates.</param>
internal abstract class PolledSocket(
    PollLoop loop, Socket socket, TlsSession? tls, Func<byte[][], CertificateVerdict> verify) : IDisposable
{
    // So much is read or encrypted at once. Then it is still in the processor's cache, and other sockets get a turn.
    private const int TurnBytes = 128 * 1024;
    private const int RestBytesMax = 32 * 1024;

    // A process runs one loop at a time.
    private static readonly byte[] Records = new byte[TurnBytes];
    private static readonly byte[] Content = new byte[RestBytesMax + TurnBytes + TlsSession.RecordBytesMax];

    private readonly byte[] _rest = new byte[RestBytesMax];
    private readonly ArrayBufferWriter<byte> _unsent = new();
    private int _restBytes;
    private int _sentBytes;
    private int _sealedBytes;
    private bool _isSecure = tls is null;
    private bool _isReadable;
    private bool _isEnding;
    private bool _isFull;
    private bool _isClosed;
    private bool _sendsSoon;

    public int Descriptor { get; } = (int)socket.Handle;

    /// <summary>The bytes to send. Outside <see cref="Process"/>, call <see cref="SendSoon"/> too.</summary>
    protected ArrayBufferWriter<byte> Output { get; } = new();

    /// <summary>Takes an event. Returns true if the socket needs turns for input from now on.</summary>
    public bool Notice(SocketEvent change)
    {
        var wasReadable = _isReadable;
        _isEnding |= change.IsEnding;
        _isFull &= !change.IsWritable;

        // Each turn for input is followed by sending, so a socket that has room again gets such a turn too.
        _isReadable |= change.IsReadable || (change.IsWritable && _unsent.WrittenCount > 0);
        return _isReadable && !wasReadable;
    }

    /// <summary>Processes a part of the input. Returns whether there may be more.</summary>
    public bool ReceiveSome()
    {
        if (_isClosed)
        {
            return false;
        }

        SendSoon();
        var room = tls is null ? Content.AsSpan(_restBytes, TurnBytes) : Records;
        var count = SocketCalls.Receive(Descriptor, room);
        _isReadable = count == TurnBytes || (count > 0 && _isEnding);
        if (count > 0)
        {
            _rest.AsSpan(0, _restBytes).CopyTo(Content);
            var content = Content.AsSpan(0, _restBytes + (tls is null ? count : Decrypt(tls, room[..count])));
            var rest = content[Process(content)..];
            rest.CopyTo(_rest);
            _restBytes = rest.Length;
        }
        else if (count != SocketCalls.WouldWait)
        {
            Close(count);
        }

        return _isReadable;
    }

    public void Send()
    {
        _sendsSoon = false;
        while (!_isFull && !_isClosed && (_unsent.WrittenCount > 0 || TrySeal()))
        {
            var count = SocketCalls.Send(Descriptor, _unsent.WrittenSpan[_sentBytes..]);
            _isFull = count < _unsent.WrittenCount - _sentBytes;
            _sentBytes += Math.Max(0, count);
            if (!_isFull)
            {
                _unsent.ResetWrittenCount();
                _sentBytes = 0;
            }
            else if (count is < 0 and not SocketCalls.WouldWait)
            {
                Close(count);
            }
        }
    }

    public void Dispose()
    {
        tls?.Dispose();
        socket.Dispose();
    }

    protected void SendSoon()
    {
        if (!_sendsSoon)
        {
            _sendsSoon = true;
            loop.SendSoon(this);
        }
    }

    /// <summary>Writes a client's first message of the handshake.</summary>
    protected void SayHello() => _ = tls is null ? 0 : Decrypt(tls, []);

    /// <summary>Returns the number of bytes that it has used. It gets the others again later.</summary>
    protected abstract int Process(ReadOnlySpan<byte> input);

    protected abstract void OnClosed(string reason);

    private bool TrySeal()
    {
        var part = Output.WrittenSpan[_sealedBytes..Math.Min(Output.WrittenCount, _sealedBytes + TurnBytes)];
        if (part.IsEmpty || !_isSecure)
        {
            return false;
        }

        if (tls is null)
        {
            _unsent.Write(part);
        }
        else
        {
            tls.Encrypt(part, _unsent);
        }

        _sealedBytes += part.Length;
        if (_sealedBytes == Output.WrittenCount)
        {
            Output.ResetWrittenCount();
            _sealedBytes = 0;
        }

        return true;
    }

    private int Decrypt(TlsSession session, ReadOnlySpan<byte> records)
    {
        try
        {
            var consumed = 0;
            _isSecure = _isSecure || session.Handshake(records, out consumed, _unsent, verify);
            return _isSecure ? session.Decrypt(records[consumed..], Content.AsSpan(_restBytes), _unsent) : 0;
        }
        catch (Exception problem) when (problem is AuthenticationException or IOException)
        {
            throw new LoadException($"TLS with {socket.RemoteEndPoint} failed: {problem.Message}", problem);
        }
    }

    private void Close(int result)
    {
        _isClosed = true;
        OnClosed(result == 0 ? "the other side closed the connection" : Marshal.GetPInvokeErrorMessage(-result));
    }
}
