using System.Security.Cryptography;
using Netcd.Backup.Age;
using Netcd.Backup.Format;
using Netcd.Client;
using Netcd.Disk;
using Netcd.Grpc;
using Netcd.Offline;
using Netcd.Offline.Backups;
using Netcd.Offline.Continuous;

namespace Netcd.Recording;

/// <summary>
/// A full snapshot in a temporary file. Its revision can be read only from the whole file, and a slow store must not
/// keep the member's database pinned.
/// </summary>
internal sealed class TakenSnapshot : IDisposable
{
    private const int BufferBytes = 1 << 20;
    private const int SectorBytes = 512;

    private static readonly TimeSpan Silence = TimeSpan.FromMinutes(1);

    private readonly IDiskFile _file = NamelessFile.Create();

    private TakenSnapshot(string access) => Access = access;

    public long Revision { get; private set; }

    /// <summary>When the first bytes arrived. The state is no later than this.</summary>
    public DateTimeOffset Time { get; private set; }

    /// <summary>The checksum of users and roles before it was taken.</summary>
    public string Access { get; }

    /// <exception cref="EtcdException">The member failed.</exception>
    /// <exception cref="IOException">The temporary file failed, or the member sent no sound snapshot.</exception>
    public static async Task<TakenSnapshot> DownloadAsync(
        EtcdClient member, string access, SteadyClock clock, RecorderReport report, CancellationToken cancellation)
    {
        var taken = new TakenSnapshot(access);
        try
        {
            await taken.FetchAsync(member, clock, report, cancellation);
            await Task.Factory.StartNew(
                () => taken.Check(report, cancellation), CancellationToken.None, TaskCreationOptions.LongRunning,
                TaskScheduler.Default);
            return taken;
        }
        catch (Exception problem)
        {
            taken.Dispose();
            // netcd checks its image as it sends it. etcd does not.
            if (problem is OfflineException or EtcdException { Code: StatusCode.DataLoss })
            {
                throw new DamagedDatabaseException($"the member's database is damaged: {problem.Message}", problem);
            }

            if (problem is OperationCanceledException && !cancellation.IsCancellationRequested)
            {
                throw new IOException("the member stopped sending", problem);
            }

            throw;
        }
    }

    /// <summary>Compresses and encrypts it into another temporary file.</summary>
    /// <exception cref="IOException">A temporary file failed.</exception>
    public (SnapshotName Name, Stream Content) Pack(
        int timeline, IReadOnlyList<AgeRecipient> recipients, RecorderReport report, CancellationToken cancellation)
    {
        var packed = new DiskFileStream(NamelessFile.Create(), ownsFile: true);
        try
        {
            using var progress = report.Progress();
            using (var target = Packing.Pack(packed, recipients))
            {
                var (buffer, length) = (new byte[BufferBytes], _file.Length);
                for (var offset = 0L; _file.Read(offset, buffer) is var count and > 0; offset += count)
                {
                    cancellation.ThrowIfCancellationRequested();
                    target.Write(buffer, 0, count);
                    progress?.Report("compressing the snapshot", offset, length);
                }
            }

            packed.Position = 0;
            var checksum = Convert.ToHexStringLower(SHA256.HashData(packed))[..SnapshotName.ChecksumDigits];
            return (new SnapshotName(timeline, Time, Revision, Access, checksum, recipients.Count > 0), packed);
        }
        catch
        {
            packed.Dispose();
            throw;
        }
    }

    public void Dispose() => _file.Dispose();

    // The member's hash covers a damaged page like any other.
    private void Check(RecorderReport report, CancellationToken cancellation)
    {
        using var progress = report.Progress();
        var tools = new OfflineTools(RealDisk.Instance) { Progress = progress is null ? null : progress.Report };
        SnapshotFile.Check(tools, NamelessFile.PathOf(_file), cancellation);
        Revision = SnapshotFile.RevisionOf(tools, NamelessFile.PathOf(_file));
    }

    private async Task FetchAsync(
        EtcdClient member, SteadyClock clock, RecorderReport report, CancellationToken cancellation)
    {
        using var progress = report.Progress();
        using var hash = new TrailingHash(SHA256.HashSizeInBytes);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Silence);
        var length = 0L;
        await foreach (var piece in member.WithTimeout(null).Maintenance.SnapshotPartsAsync(limit.Token))
        {
            Time = length == 0 ? FileNames.RoundUp(clock.Now()) : Time;
            hash.Append(piece.Blob.Span);
            _file.Write(length, piece.Blob.Span);
            length += piece.Blob.Length;
            progress?.Report("taking a snapshot", length, length + (long)piece.RemainingBytes);
            limit.CancelAfter(Silence);
        }

        var (found, expected) = hash.Finish();
        if (length % SectorBytes != SHA256.HashSizeInBytes || !found.AsSpan().SequenceEqual(expected))
        {
            throw new IOException("it does not match the hash at its end");
        }
    }
}
