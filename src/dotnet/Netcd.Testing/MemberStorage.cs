using Netcd.Disk;
using Netcd.Server.Loops;

namespace Netcd.Testing;

/// <summary>A member's files, in memory or in a temporary directory. Disposing deletes them.</summary>
internal sealed class MemberStorage(bool isOnDisk) : IDisposable
{
    // With etcd's size, every member would reserve 128 MB at its start.
    private const long SegmentSizeBytes = 1 << 20;

    private readonly MemoryDisk? _memory = isOnDisk ? null : new MemoryDisk();

    public string Path { get; } =
        isOnDisk ? Directory.CreateTempSubdirectory("netcd-").FullName : $"/netcd-memory-{Guid.NewGuid():N}";

    public MemberOptions Apply(MemberOptions options) => options with
    {
        Disk = _memory ?? options.Disk,
        Wal = options.Wal with { SegmentSizeBytes = SegmentSizeBytes, ZeroAheadBytes = 0 },
    };

    public void Dispose()
    {
        _memory?.Dispose();
        if (_memory is null && Directory.Exists(Path))
        {
            Directory.Delete(Path, recursive: true);
        }
    }
}
