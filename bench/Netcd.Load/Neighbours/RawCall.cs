using System.Buffers.Binary;

namespace Netcd.Load.Neighbours;

/// <summary>One gRPC call of a <see cref="RawConnection"/>, whose lock guards it.</summary>
internal sealed class RawCall(int streamId, Action<RawCall>? onMessage)
{
    private const int PrefixBytes = 5;

    // Longer messages without a handler are only counted, so that reading a list costs the client little.
    private const int KeptBytesMax = 64 * 1024;

    private readonly byte[] _prefix = new byte[PrefixBytes];
    private byte[] _message = [];
    private int _filled;

    public int StreamId => streamId;

    /// <summary>What the server has added to the stream's initial window, less what was sent.</summary>
    public long CreditBytes { get; set; }

    public long ReceivedBytes { get; private set; }

    public int Messages { get; private set; }

    /// <summary>The last complete message; empty if it was long.</summary>
    public byte[] Last { get; private set; } = [];

    public bool HasEnded { get; private set; }

    public string? Error { get; private set; }

    public void OnData(ReadOnlySpan<byte> data)
    {
        ReceivedBytes += data.Length;
        while (!data.IsEmpty)
        {
            if (_filled < PrefixBytes)
            {
                _prefix[_filled++] = data[0];
                data = data[1..];
                if (_filled < PrefixBytes)
                {
                    continue;
                }

                _message = Length <= KeptBytesMax || onMessage is not null ? new byte[Length] : [];
            }

            var part = Math.Min(data.Length, PrefixBytes + Length - _filled);
            if (_message.Length > 0)
            {
                data[..part].CopyTo(_message.AsSpan(_filled - PrefixBytes));
            }

            data = data[part..];
            _filled += part;
            if (_filled == PrefixBytes + Length)
            {
                (Last, _filled) = (_message, 0);
                Messages++;
                onMessage?.Invoke(this);
            }
        }
    }

    public void OnEnd(string? error) => (HasEnded, Error) = (true, error);

    public void ExpectSuccess() => LoadException.ThrowUnless(Error is null, $"a call failed: {Error}");

    public void ExpectRefusal(string text) => LoadException.ThrowUnless(
        Error?.Contains(text) == true, $"expected the refusal \"{text}\", got: {Error ?? "success"}");

    public void ExpectBytes(long least) => LoadException.ThrowUnless(
        ReceivedBytes >= least, $"an answer has {ReceivedBytes} bytes instead of {least} or more");

    private int Length => BinaryPrimitives.ReadInt32BigEndian(_prefix.AsSpan(1));
}
