using System.Security.Cryptography;
using Netcd.Base;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Disk;
using Netcd.Offline.Backups;

namespace Netcd.Ctl.Session;

/// <summary>
/// Writes a backup to a device, a pipe or standard output as it arrives. Written bytes cannot be taken back, and only
/// the end shows whether the backup is complete. So the reader must check the exit code.
/// </summary>
internal sealed class BackupStream(string path)
{
    private const int PageBytes = 512;

    public async Task RunAsync(EtcdClient client, CancellationToken limit)
    {
        using var hash = new TrailingHash(SHA256.HashSizeInBytes);
        var length = 0L;
        await using (var target = Open())
        {
            await foreach (var piece in client.Maintenance.SnapshotPartsAsync(limit))
            {
                hash.Append(piece.Blob.Span);
                length += piece.Blob.Length;
                await WriteAsync(target, piece.Blob, limit);
            }
        }

        var (found, expected) = hash.Finish();
        if (length % PageBytes != SHA256.HashSizeInBytes)
        {
            throw Failed($"sha256 checksum not found [bytes: {length}]");
        }

        if (!found.AsSpan().SequenceEqual(expected))
        {
            throw Failed(HashMismatch.Text(expected, found));
        }
    }

    private FileStream Open()
    {
        try
        {
            return new FileStream(
                SystemPath.Of(path), FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw Failed($"could not open {path} ({problem.Message})");
        }
    }

    private async ValueTask WriteAsync(FileStream target, ReadOnlyMemory<byte> piece, CancellationToken limit)
    {
        try
        {
            await target.WriteAsync(piece, limit);
        }
        catch (IOException problem)
        {
            throw Failed(FileErrors.Text("write", path, problem));
        }
    }

    private static ExitException Failed(string text) => new(ExitCodes.Interrupted, text);
}
