using System.Buffers.Binary;
using System.IO.Compression;
using Netcd.Base.Buffers;

namespace Netcd.Grpc.Wire;

/// <summary>Compresses and decompresses single messages. The decompressed size is limited.</summary>
public static class Gzip
{
    /// <summary>Shorter messages are not compressed, because gzip alone adds 18 bytes.</summary>
    private const int CompressedBytesMin = 128;

    private const int HeaderAndTrailerBytes = 18;
    private const int ChunkBytes = 16 * 1024;

    /// <summary>Compresses a message given in two parts. Returns null if that does not make it shorter.</summary>
    public static SharedBytes? Compress(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body = default)
    {
        if (head.Length + body.Length < CompressedBytesMin)
        {
            return null;
        }

        using var target = new MemoryStream();
        using (var gzip = new GZipStream(target, CompressionLevel.Fastest, leaveOpen: true))
        {
            gzip.Write(head);
            gzip.Write(body);
        }

        return target.Length < head.Length + body.Length
            ? SharedBytes.CopyOf(target.GetBuffer().AsSpan(0, (int)target.Length))
            : null;
    }

    /// <summary>
    /// Decompresses a message into a rented buffer. Returns null on success, otherwise grpc-go's status.
    /// </summary>
    internal static Status? Decompress(ReadOnlySpan<byte> compressed, int bytesMax, out byte[]? plain, out int length)
    {
        plain = null;
        length = 0;
        if (compressed.Length < HeaderAndTrailerBytes)
        {
            return GrpcErrors.DecompressionFailed(compressed.IsEmpty ? "EOF" : "unexpected EOF");
        }

        var size = BinaryPrimitives.ReadUInt32LittleEndian(compressed[^4..]);
        using var source = new MemoryStream(compressed.ToArray(), writable: false);
        using var gzip = new GZipStream(source, CompressionMode.Decompress);
        var buffer = Pool.Rent<byte>(ChunkBytes);
        Status? error = null;
        try
        {
            int read;
            while ((read = gzip.Read(buffer, length, (int)Math.Min(buffer.Length, bytesMax + 1L) - length)) > 0)
            {
                length += read;
                if (length > bytesMax)
                {
                    error = GrpcErrors.DecompressedTooLarge(bytesMax);
                    break;
                }

                if (length == buffer.Length)
                {
                    var grown = Pool.Rent<byte>((int)Math.Min(Array.MaxLength, length * 2L));
                    buffer.AsSpan(0, length).CopyTo(grown);
                    Pool.Return(buffer);
                    buffer = grown;
                }
            }

            if (error is null && (uint)length != size)
            {
                error = GrpcErrors.DecompressionFailed("unexpected EOF");
            }
        }
        catch (InvalidDataException)
        {
            error = GrpcErrors.DecompressionFailed("gzip: invalid header");
        }

        if (error is null)
        {
            plain = buffer;
            return null;
        }

        Pool.Return(buffer);
        length = 0;
        return error;
    }
}
