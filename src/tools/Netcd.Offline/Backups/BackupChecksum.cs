using System.Security.Cryptography;
using Netcd.Disk;

namespace Netcd.Offline.Backups;

/// <summary>
/// The hash at the end of a backup: the SHA-256 of all bytes before it. A member's own database has none.
/// </summary>
internal static class BackupChecksum
{
    // The length of a database is a multiple of this. If exactly 32 bytes remain, they are the hash. Source:
    // hasChecksum of v3_snapshot.go.
    private const int SectorBytes = 512;
    private const int BufferBytes = 1 << 20;

    /// <summary>Whether a file of this length ends with a hash.</summary>
    internal static bool IsIn(long length) => length % SectorBytes == SHA256.HashSizeInBytes;

    /// <summary>
    /// Compares the file with its hash. Returns an error message if they differ; null if they match or there is no
    /// hash.
    /// </summary>
    internal static string? FindMismatch(IDisk disk, string path)
    {
        using var file = disk.Open(path, DiskOpenMode.Read);
        var length = file.Length;
        if (!IsIn(length))
        {
            return null;
        }

        using var hash = new TrailingHash(SHA256.HashSizeInBytes);
        var buffer = new byte[BufferBytes];
        for (var offset = 0L; offset < length;)
        {
            var count = file.Read(offset, buffer);
            if (count == 0)
            {
                return $"{path} became shorter while it was read";
            }

            hash.Append(buffer.AsSpan(0, count));
            offset += count;
        }

        var (found, expected) = hash.Finish();
        return found.AsSpan().SequenceEqual(expected) ? null : HashMismatch.Text(expected, found);
    }
}
