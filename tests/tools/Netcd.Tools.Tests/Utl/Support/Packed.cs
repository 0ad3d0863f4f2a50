using System.Formats.Tar;
using System.IO.Compression;
using Netcd.Backup.Age;
using ZstdSharp;

namespace Netcd.Utl.Tests.Support;

/// <summary>Packs bytes in the formats that the reading commands take.</summary>
internal static class Packed
{
    public static byte[] Gzip(byte[] content) =>
        Write(target => new GZipStream(target, CompressionLevel.Fastest), stream => stream.Write(content));

    public static byte[] Zstd(byte[] content) =>
        Write(target => new CompressionStream(target, 1), stream => stream.Write(content));

    public static byte[] Age(byte[] content, AgeIdentity key) =>
        Write(target => new AgeWriter(target, [key.Recipient]), stream => stream.Write(content));

    /// <summary>The files are not compressed, so that a test can change their bytes.</summary>
    public static byte[] Zip(params (string Name, byte[] Content)[] files) => Write(
        target => new ZipArchive(target, ZipArchiveMode.Create),
        zip => Array.ForEach(files, file =>
        {
            using var entry = zip.CreateEntry(file.Name, CompressionLevel.NoCompression).Open();
            entry.Write(file.Content);
        }));

    public static byte[] Tar(params (string Name, byte[] Content)[] files) => Write(
        target => new TarWriter(target),
        tar => Array.ForEach(files, file => tar.WriteEntry(
            new GnuTarEntry(TarEntryType.RegularFile, file.Name) { DataStream = new MemoryStream(file.Content) })));

    private static byte[] Write<T>(Func<Stream, T> open, Action<T> write)
        where T : IDisposable
    {
        using var target = new MemoryStream();
        using (var writer = open(target))
        {
            write(writer);
        }

        return target.ToArray();
    }
}
