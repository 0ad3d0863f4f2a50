using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.Buffers;

namespace Netcd.Grpc.Wire;

/// <summary>
/// Splits a request body into messages. If a message is complete in the caller's bytes, it is returned without copying.
/// Otherwise it is collected in a pooled buffer, which grows with the bytes received, not with the announced length.
/// </summary>
/// <remarks>
/// Each message follows a <see cref="MessagePrefix"/>. Not thread safe; a mutable struct inside its call. <see
/// cref="Dispose"/> returns the buffers to the pool.
/// </remarks>
public struct MessageReader(int messageBytesMax, MessageEncoding encoding, string? encodingName) : IDisposable
{
    private const int PrefixBytes = MessagePrefix.Bytes;
    private const int FirstBufferBytes = 4096;

    // A message together with its prefix must fit in an array.
    private readonly int _messageBytesMax = Math.Min(messageBytesMax, Array.MaxLength - PrefixBytes);
    private readonly MessageEncoding _encoding = encoding;
    private readonly string? _encodingName = encodingName;

    // Invariant: contains the first _filled bytes of the message being collected, with its prefix. Null while _filled
    // is 0.
    private byte[]? _buffer;
    private int _filled;

    // The buffer of the last returned message, if it was not in the caller's bytes. The next call returns it to the
    // pool.
    private byte[]? _lent;

    /// <summary>Whether the prefix of an incomplete message has arrived. The body must not end here.</summary>
    public readonly bool IsInsideMessage => _filled >= PrefixBytes;

    /// <summary>Whether so many more bytes complete a message that is longer than a limit.</summary>
    public readonly bool CompletesLonger(int limit, int moreBytes) =>
        (long)_filled + moreBytes > limit && IsInsideMessage
        && BinaryPrimitives.ReadUInt32BigEndian(_buffer.AsSpan(1)) <= (long)_filled - PrefixBytes + moreBytes;

    /// <summary>
    /// Reads bytes from the start of <paramref name="data"/>. If it returns true, there is a message, which is valid
    /// until the next call. If it returns false without an error, all bytes were read and more are needed. If there is
    /// an error, answer the call with it.
    /// </summary>
    public bool TryRead(ref ReadOnlySpan<byte> data, out ReadOnlySpan<byte> message, out Status? error)
    {
        ReturnLent();
        error = null;
        message = default;
        if (_filled == 0)
        {
            if (data.Length < PrefixBytes)
            {
                Gather(ref data, data.Length);
                return false;
            }

            if (!TryPrefix(data, out var length, out error))
            {
                return false;
            }

            if (data.Length - PrefixBytes >= length)
            {
                message = data.Slice(PrefixBytes, length);
                var compressed = data[0] == 1;
                data = data[(PrefixBytes + length)..];
                return !compressed || TryDecompress(ref message, out error);
            }
        }

        return TryGathered(ref data, out message, out error);
    }

    public void Dispose()
    {
        ReturnLent();
        if (_buffer is not null)
        {
            Pool.Return(_buffer);
            _buffer = null;
            _filled = 0;
        }
    }

    private bool TryGathered(ref ReadOnlySpan<byte> data, out ReadOnlySpan<byte> message, out Status? error)
    {
        message = default;
        error = null;
        Gather(ref data, Math.Max(0, Math.Min(data.Length, PrefixBytes - _filled)));
        if (_filled < PrefixBytes)
        {
            return false;
        }

        if (!TryPrefix(_buffer, out var length, out error))
        {
            return false;
        }

        // Do not add to the length, because it may be the largest possible integer.
        Gather(ref data, Math.Min(data.Length, length - (_filled - PrefixBytes)));
        if (_filled - PrefixBytes < length)
        {
            return false;
        }

        Invariant.Check(_buffer is not null);
        _lent = _buffer;
        _buffer = null;
        _filled = 0;
        message = _lent.AsSpan(PrefixBytes, length);
        return _lent[0] != 1 || TryDecompress(ref message, out error);
    }

    private readonly bool TryPrefix(ReadOnlySpan<byte> frame, out int length, out Status? error)
    {
        var announced = BinaryPrimitives.ReadUInt32BigEndian(frame[1..]);
        length = (int)announced;
        error = announced > (uint)_messageBytesMax
            ? GrpcErrors.MessageTooLarge(announced, _messageBytesMax)
            : frame[0] switch
            {
                0 => null,
                1 => _encoding switch
                {
                    MessageEncoding.Identity => GrpcErrors.CompressedIdentity,
                    MessageEncoding.Unknown => GrpcErrors.EncodingUnknown(_encodingName ?? ""),
                    _ => null,
                },
                var flag => GrpcErrors.UnexpectedFlag(flag),
            };
        return error is null;
    }

    private void Gather(ref ReadOnlySpan<byte> data, int count)
    {
        if (count == 0)
        {
            return;
        }

        var needed = _filled + count;
        if (_buffer is null)
        {
            _buffer = Pool.Rent<byte>(Math.Max(FirstBufferBytes, needed));
        }
        else if (_buffer.Length < needed)
        {
            var grown = Pool.Rent<byte>(
                (int)Math.Min(Array.MaxLength, Math.Max(needed, _buffer.Length * 2L)));
            _buffer.AsSpan(0, _filled).CopyTo(grown);
            Pool.Return(_buffer);
            _buffer = grown;
        }

        data[..count].CopyTo(_buffer.AsSpan(_filled));
        _filled = needed;
        data = data[count..];
    }

    private bool TryDecompress(ref ReadOnlySpan<byte> message, out Status? error)
    {
        error = Gzip.Decompress(message, _messageBytesMax, out var plain, out var length);
        ReturnLent();
        _lent = plain;
        message = plain.AsSpan(0, length);
        return error is null;
    }

    private void ReturnLent()
    {
        if (_lent is not null)
        {
            Pool.Return(_lent);
            _lent = null;
        }
    }
}
