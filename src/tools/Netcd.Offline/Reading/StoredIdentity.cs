using Netcd.Base;
using Netcd.Disk;
using Netcd.Offline.Recovering;
using Netcd.State.Directory.Files;
using Netcd.Wal.Records;

namespace Netcd.Offline.Reading;

/// <summary>Whose files a data directory has. Each segment of the log begins with these IDs.</summary>
/// <param name="ClusterId">In hexadecimal digits.</param>
/// <param name="MemberId">In hexadecimal digits.</param>
public sealed record StoredIdentity(string ClusterId, string MemberId)
{
    // The checksum of the segment before, and then the metadata.
    private const int RecordsMax = 2;

    /// <summary>Returns null if no segment tells. The member may run.</summary>
    /// <param name="dataDirectory">The absolute path of the data directory.</param>
    /// <param name="walDirectory">That of the log; empty if it is in the data directory.</param>
    public static StoredIdentity? Read(string dataDirectory, string walDirectory)
    {
        var disk = RealDisk.Instance;
        var layout = new DataLayout(dataDirectory, walDirectory is "" ? null : walDirectory);
        return Try(() =>
        {
            var log = disk.DirectoryExists(layout.RecoveryBarrier)
                ? new KeptCopy(new OfflineTools(disk), layout).Current.Wal
                : layout.Wal;
            return disk.List(log).Where(KeptCopy.IsSegment).Reverse()
                .Select(name => Try(() => OfSegment(disk, $"{log}/{name}")))
                .FirstOrDefault(static one => one is not null);
        });
    }

    public override string ToString() => $"member {MemberId} of cluster {ClusterId}";

    private static StoredIdentity? OfSegment(RealDisk disk, string path)
    {
        using var file = disk.Open(path, DiskOpenMode.Read);
        var reader = new SegmentReader(file, isLast: true, crc: 0);
        for (var count = 0; count < RecordsMax && reader.Next() == RecordStep.Record; count++)
        {
            if (reader.Type == RecordType.Metadata)
            {
                var (member, cluster) = WalMetadata.Decode(reader.Data, path);
                return new StoredIdentity($"{cluster:x}", $"{member}");
            }
        }

        return null;
    }

    private static StoredIdentity? Try(Func<StoredIdentity?> read)
    {
        try
        {
            return read();
        }
        catch (Exception problem)
            when (problem is IOException or UnauthorizedAccessException or CorruptionException or OfflineException)
        {
            return null;
        }
    }
}
