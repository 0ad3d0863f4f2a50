using System.Formats.Tar;
using System.IO.Compression;

namespace Netcd.TestKit;

/// <summary>The metrics, flags and RangeStream answers that were recorded with etcd 3.7.1.</summary>
public static class Etcd37Records
{
    private static readonly Lazy<Dictionary<string, string>> Files = new(Read);

    /// <summary>Returns the text of a file, such as <c>metrics/3.7.1.txt</c>.</summary>
    public static string Text(string path) => Files.Value[path];

    /// <summary>Returns its lines.</summary>
    public static string[] Lines(string path) => Text(path).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private static Dictionary<string, string> Read()
    {
        using var file = File.OpenRead(Fixtures.Path("etcd-3.7.1-surface.tar.gz"));
        using var gzip = new GZipStream(file, CompressionMode.Decompress);
        using var tar = new TarReader(gzip);
        var files = new Dictionary<string, string>(StringComparer.Ordinal);
        while (tar.GetNextEntry() is { } entry)
        {
            if (entry.DataStream is { } data)
            {
                using var text = new StreamReader(data, leaveOpen: true);
                files[entry.Name] = text.ReadToEnd();
            }
        }

        return files;
    }
}
