using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using Netcd.Base;

namespace Netcd.Tls.Files;

/// <summary>A file of certificates, keys or revocation lists, as it was read.</summary>
/// <param name="Path">The file's path, for messages.</param>
/// <param name="Contents">All bytes of the file.</param>
public readonly record struct LoadedFile(string Path, byte[] Contents)
{
    // A revocation list can have tens of megabytes. A device such as /dev/zero has no end.
    private const int BytesMax = 256 * 1024 * 1024;
    private const int PieceBytes = 64 * 1024;

    /// <exception cref="IOException">The file cannot be read. The message is Go's, and names the file.</exception>
    public static LoadedFile Read(string path) => new(path, Read(path, known: null, out _));

    /// <summary>
    /// Decodes PEM as people save it: with a byte-order mark, as UTF-16, or with no line break between two blocks.
    /// Returns text in which each block begins on a line of its own.
    /// </summary>
    public static string DecodePem(ReadOnlySpan<byte> file) => SavedText.Decode(file, Encoding.Latin1)
        .Replace("----------BEGIN ", "-----\n-----BEGIN ", StringComparison.Ordinal);

    /// <summary>Reads a file. Returns the known array if the file still has its contents.</summary>
    /// <exception cref="IOException">The file cannot be read. The message is Go's, and names the file.</exception>
    internal static byte[] Read(string path, byte[]? known, out bool isPipe)
    {
        var piece = ArrayPool<byte>.Shared.Rent(PieceBytes);
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
            isPipe = !file.CanSeek;
            var same = 0;
            int count;
            while ((count = file.Read(piece)) > 0 && known.AsSpan(same).StartsWith(piece.AsSpan(0, count)))
            {
                same += count;
            }

            if (count == 0 && same == known?.Length)
            {
                return known;
            }

            using var contents = new MemoryStream();
            contents.Write(known.AsSpan(0, same));
            for (; count > 0; count = file.Read(piece))
            {
                contents.Write(contents.Length + count <= BytesMax
                    ? piece.AsSpan(0, count)
                    : throw new IOException("file too large"));
            }

            return contents.ToArray();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new IOException(FileErrors.TextOfRead(path, problem), problem);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece);
        }
    }

    /// <summary>Parses the contents, and adds the file's path to an error.</summary>
    internal T Parse<T>(Func<byte[], T> parse)
    {
        try
        {
            return parse(Contents);
        }
        catch (CryptographicException problem)
        {
            throw new CryptographicException($"{problem.Message} ({Path})", problem);
        }
    }
}
