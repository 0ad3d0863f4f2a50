using Netcd.Disk;

namespace Netcd.Offline;

/// <summary>Recognizes files that users pass by mistake instead of a backup or a database.</summary>
internal static class ForeignFile
{
    // Offset of the magic number in a tar archive.
    private const int TarMagicOffset = 257;

    /// <summary>Describes what the file is, as the end of a sentence that begins with the file's name.</summary>
    internal static string Describe(IDiskFile file) =>
        Recognize(file) ?? "is neither an etcd snapshot nor a database";

    /// <summary>Describes the file in the same form as <see cref="Describe"/>; null if the format is unknown.</summary>
    internal static string? Recognize(IDiskFile file)
    {
        Span<byte> start = stackalloc byte[TarMagicOffset + 5];
        start = start[..file.Read(0, start)];
        return start switch
        {
            [] => "is empty",
            [0x1f, 0x8b, ..] => Compressed("gzip"),
            [0xfd, (byte)'7', (byte)'z', (byte)'X', (byte)'Z', 0, ..] => Compressed("xz"),
            [0x28, 0xb5, 0x2f, 0xfd, ..] => Compressed("zstd"),
            [0x04, 0x22, 0x4d, 0x18, ..] => Compressed("lz4"),
            [(byte)'B', (byte)'Z', (byte)'h', ..] => Compressed("bzip2"),
            [(byte)'P', (byte)'K', 3, 4, ..] => Archive("zip"),
            _ when start.StartsWith("age-encryption.org/"u8) || start.StartsWith("-----BEGIN AGE "u8) =>
                "is encrypted with age: decrypt it first",
            _ when start[Math.Min(TarMagicOffset, start.Length)..].SequenceEqual("ustar"u8) => Archive("tar"),
            _ => null,
        };
    }

    private static string Compressed(string format) => $"is compressed with {format}: decompress it first";

    private static string Archive(string format) => $"is a {format} archive: extract the snapshot first";
}
