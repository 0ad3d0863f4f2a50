using Netcd.Base.TestBuilds;
using Netcd.Disk;

namespace Netcd.Wal.Segments;

/// <summary>
/// The copy of a segment that is kept before its end is cut off: <c>NAME.broken</c> as in etcd, and then
/// <c>NAME.1.broken</c> and so on, so that no cut destroys what an earlier one has kept.
/// </summary>
internal static class BrokenCopy
{
    private static int WalRepairChunkBytes => Knob.Of(1024 * 1024, least: 512);

    /// <summary>When this returns, the copy survives a power failure.</summary>
    internal static void Keep(IDisk disk, string directory, Segment segment)
    {
        // A start that fails again and again must not leave a part of the copy each time.
        var temporary = segment.Path + ".broken.tmp";
        using (var copy = disk.Open(temporary, DiskOpenMode.Create))
        {
            var chunk = new byte[WalRepairChunkBytes];
            for (long position = 0;
                BadSector.ReadAround(segment.File, position, chunk) is > 0 and var read;
                position += read)
            {
                if (chunk.AsSpan(0, read).ContainsAnyExcept((byte)0))
                {
                    copy.Write(position, chunk.AsSpan(0, read));
                }
            }

            copy.SetLength(segment.File.Length);
            copy.SyncData();
        }

        var path = segment.Path + ".broken";
        for (var number = 1; disk.FileExists(path); number++)
        {
            path = $"{segment.Path}.{number}.broken";
        }

        disk.Rename(temporary, path);
        disk.SyncDirectory(directory);
    }
}
