using System.Formats.Tar;
using System.IO.Compression;

namespace Netcd.Offline.Unpacking;

/// <summary>A regular file in a zip or tar archive. It can be opened until the next one is requested.</summary>
/// <param name="Name">The name in the archive. It is never used as a path on a disk.</param>
/// <param name="Length">The length that the archive states.</param>
/// <param name="Open">Returns the contents. Throws <see cref="NotSupportedException"/> with a predicate.</param>
internal sealed record ArchiveEntry(string Name, long Length, Func<Stream> Open)
{
    private const string Sparse = "was packed with tar --sparse, which is not supported: extract it with tar first";

    /// <summary>Removes the differences between the ways in which programs and people write the same name.</summary>
    internal static string Normalize(string name) =>
        string.Join('/', name.Split('/', '\\').Where(static part => part is not ("" or ".")));

    internal static IEnumerable<ArchiveEntry> OfZip(Stream source)
    {
        using var zip = new ZipArchive(source, ZipArchiveMode.Read, leaveOpen: true);
        foreach (var entry in zip.Entries.Where(static entry => entry.Length > 0))
        {
            Stream? data = null;
            try
            {
                yield return new ArchiveEntry(
                    Normalize(entry.FullName),
                    entry.Length,
                    () => new EntryStream(data = OpenData(entry), entry.Length));
            }
            finally
            {
                data?.Dispose();
            }
        }
    }

    internal static IEnumerable<ArchiveEntry> OfTar(Stream source)
    {
        using var tar = new TarReader(source, leaveOpen: true);
        while (Next(tar) is { } entry)
        {
            if (entry is PaxTarEntry pax && pax.ExtendedAttributes.Keys.Any(
                static name => name.StartsWith("GNU.sparse.", StringComparison.Ordinal)))
            {
                throw new NotSupportedException(Sparse);
            }

            if (entry is { DataStream: { } data, EntryType: not TarEntryType.GlobalExtendedAttributes })
            {
                yield return new ArchiveEntry(
                    Normalize(entry.Name), entry.Length, () => new EntryStream(data, entry.Length));
            }
        }
    }

    private static Stream OpenData(ZipArchiveEntry entry)
    {
        try
        {
            return entry.IsEncrypted
                ? throw new NotSupportedException("is protected by a password: extract it with unzip first")
                : entry.Open();
        }
        catch (InvalidDataException problem)
        {
            // Its header is damaged, or it has a compression other than deflate.
            throw new NotSupportedException($"cannot be unpacked: {problem.Message}", problem);
        }
    }

    private static TarEntry? Next(TarReader tar)
    {
        try
        {
            return tar.GetNextEntry();
        }
        catch (NotSupportedException problem)
        {
            throw new NotSupportedException(
                problem.Message.Contains(nameof(TarEntryType.SparseFile), StringComparison.Ordinal)
                    ? Sparse
                    : $"cannot be unpacked ({problem.Message}): extract it with tar first",
                problem);
        }
        catch (Exception problem) when (problem is FormatException or OverflowException or ArgumentException
            or InvalidOperationException)
        {
            // The framework reports some damaged headers in this way.
            throw new InvalidDataException(problem.Message, problem);
        }
    }
}
