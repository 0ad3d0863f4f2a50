using System.Security.Cryptography;
using Netcd.Disk;

namespace Netcd.Offline.Backups;

/// <summary>Copies a backup without the SHA-256 at its end, and checks that hash in the same pass.</summary>
internal sealed class BackupCopier(OfflineTools tools)
{
    /// <summary>Copies to a file that does not exist yet, and syncs it.</summary>
    /// <exception cref="OfflineException">
    /// The source is not a backup, or its hash is missing or does not match.
    /// </exception>
    /// <exception cref="IOException">The source cannot be read, or the disk failed or is full.</exception>
    internal async Task CopyAsync(string from, string to, bool skipHashCheck, CancellationToken cancellation)
    {
        if (tools.Disk.DirectoryExists(from))
        {
            throw new OfflineException($"read {from}: is a directory");
        }

        using var source = tools.Disk.Open(from, DiskOpenMode.Read);
        var length = DataFile.LengthOf(source);
        var hasHash = BackupChecksum.IsIn(length);
        Check(source, from, hasHash, skipHashCheck);

        // Write through the page cache, because the member that starts on this file will read it soon.
        using var target = tools.Disk.Open(to, DiskOpenMode.Create);
        var bodyBytes = hasHash ? length - SHA256.HashSizeInBytes : length;
        if (bodyBytes > 0)
        {
            target.Allocate(bodyBytes);
        }

        await using var writer = new BackupFileWriter(
            target, isUncached: false, isHashed: hasHash && !skipHashCheck, trailerBytes: 0);
        while (writer.Length < bodyBytes)
        {
            var room = await writer.RoomAsync(cancellation);
            var count = (int)Math.Min(room.Length, bodyBytes - writer.Length);
            if (source.Read(writer.Length, room.Span[..count]) < count)
            {
                throw new OfflineException($"read {source.Path}: the file became shorter while it was read");
            }

            writer.Advance(count);
            cancellation.ThrowIfCancellationRequested();
            tools.Progress?.Invoke("copying", writer.Length, bodyBytes);
        }

        if (await writer.CompleteAsync() is var (found, _))
        {
            Compare(source, bodyBytes, found);
        }
    }

    // Rejects an invalid source before anything is written. If there is a hash, damaged pages are detected by comparing
    // it.
    private void Check(IDiskFile source, string from, bool hasHash, bool skipHashCheck)
    {
        if (ForeignFile.Recognize(source) is { } other)
        {
            throw new OfflineException($"invalid database: {from} {other}");
        }

        if (hasHash && !skipHashCheck)
        {
            return;
        }

        var surplus = source.Length - DataFile.RequireWhole(tools.Disk, from);
        if (!skipHashCheck)
        {
            throw new OfflineException(
                surplus is > 0 and < SHA256.HashSizeInBytes
                    ? $"{from} is truncated: it has {surplus} of the {SHA256.HashSizeInBytes} bytes of its hash"
                    : "snapshot missing hash but --skip-hash-check=false");
        }
    }

    private static void Compare(IDiskFile source, long bodyBytes, byte[] found)
    {
        var expected = new byte[SHA256.HashSizeInBytes];
        source.Read(bodyBytes, expected);
        if (!expected.AsSpan().SequenceEqual(found))
        {
            throw new OfflineException(HashMismatch.Text(expected, found));
        }
    }
}
