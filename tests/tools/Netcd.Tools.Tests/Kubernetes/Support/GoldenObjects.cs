using System.Formats.Tar;
using System.IO.Compression;
using Netcd.TestKit;

namespace Netcd.Kubernetes.Tests.Support;

/// <summary>
/// Kubernetes' own golden files: one object of each kind, as stored bytes, JSON and YAML. They are not part of the
/// repository, but in <c>shared/fixtures</c> next to the checkout.
/// </summary>
internal static class GoldenObjects
{
    private static readonly Lazy<SortedDictionary<string, GoldenObject>> Loaded =
        new(static () => Load(ArchivePath!, Path.GetFileName));

    private static readonly Lazy<SortedDictionary<string, GoldenObject>> LoadedOlder =
        new(static () => Load(OlderPath!, static name => name.TrimStart('.', '/')));

    /// <summary>The path of the archive; null if it is missing.</summary>
    public static string? ArchivePath { get; } = Find("shared/fixtures/kubernetes-objects.tar.gz");

    /// <summary>The path of the archive with older releases; null if it is missing.</summary>
    public static string? OlderPath { get; } = Find("shared/fixtures/kubernetes-objects-older.tar.gz");

    /// <summary>The objects of older releases, such as <c>1.15/apps.v1.Deployment</c>. They have no YAML.</summary>
    public static IReadOnlyDictionary<string, GoldenObject> Older => LoadedOlder.Value;

    /// <summary>The objects by name, such as <c>apps.v1.Deployment</c>.</summary>
    public static IReadOnlyDictionary<string, GoldenObject> All => Loaded.Value;

    // Searches the folders above the checkout.
    private static string? Find(string archive)
    {
        for (var folder = Directory.GetParent(Fixtures.RepositoryRoot); folder is not null; folder = folder.Parent)
        {
            var path = Path.Combine(folder.FullName, archive);
            if (File.Exists(path))
            {
                return path;
            }
        }

        return null;
    }

    private static SortedDictionary<string, GoldenObject> Load(string path, Func<string, string> nameOf)
    {
        var files = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        using var packed = File.OpenRead(path);
        using var archive = new TarReader(new GZipStream(packed, CompressionMode.Decompress));
        while (archive.GetNextEntry() is { } entry)
        {
            if (entry.DataStream is { } data)
            {
                var content = new byte[entry.Length];
                data.ReadExactly(content);
                files[nameOf(entry.Name)] = content;
            }
        }

        var objects = new SortedDictionary<string, GoldenObject>(StringComparer.Ordinal);
        foreach (var name in files.Keys.Where(name => name.EndsWith(".pb", StringComparison.Ordinal)))
        {
            var stem = name[..^3];
            objects[stem] = new GoldenObject(files[name], files[$"{stem}.json"], files.GetValueOrDefault($"{stem}.yaml", []));
        }

        return objects;
    }
}
