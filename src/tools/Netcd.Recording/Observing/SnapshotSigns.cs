using System.Buffers.Binary;
using System.IO.Compression;

namespace Netcd.Recording.Observing;

/// <summary>Tells a saved snapshot from logs and failed attempts, by its first bytes and its length.</summary>
internal static class SnapshotSigns
{
    // Offsets in the first meta page of a database (docs/formats/backend.md), and in the first header of a tar file.
    private const int MagicOffset = 16;
    private const int PageSizeOffset = 24;
    private const int PageCountOffset = 56;
    private const int TarMagicOffset = 257;
    private const uint Magic = 0xED0CDAED;

    // An empty store is longer, even when it is packed.
    private const int StartBytes = 300;

    // The contents of these files are not looked at.
    private static readonly string[] ClosedEndings = [".zip", ".zst", ".xz", ".bz2", ".age", ".gpg"];

    public static bool AreIn(FileInfo file)
    {
        // etcdctl writes to a file with the ending .part until the snapshot is complete.
        var target = file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? file;
        if (target is not { Exists: true, Length: >= StartBytes } || file.Extension == ".part")
        {
            return false;
        }

        if (ClosedEndings.Contains(file.Extension, StringComparer.Ordinal))
        {
            return !file.Name.Contains(".log", StringComparison.Ordinal);
        }

        var isPacked = file.Extension is ".gz" or ".tgz";
        using var stream = target.OpenRead();
        using var unpacked = isPacked ? new GZipStream(stream, CompressionMode.Decompress) : null;
        Span<byte> start = stackalloc byte[StartBytes];
        try
        {
            ((Stream?)unpacked ?? stream).ReadExactly(start);
        }
        catch (Exception problem) when (problem is InvalidDataException or EndOfStreamException)
        {
            return false;
        }

        var needed = (decimal)BinaryPrimitives.ReadUInt32LittleEndian(start[PageSizeOffset..])
            * BinaryPrimitives.ReadUInt32LittleEndian(start[PageCountOffset..]);
        return start[TarMagicOffset..].StartsWith("ustar"u8)
            || (BinaryPrimitives.ReadUInt32LittleEndian(start[MagicOffset..]) == Magic
                && (isPacked || target.Length >= needed));
    }
}
