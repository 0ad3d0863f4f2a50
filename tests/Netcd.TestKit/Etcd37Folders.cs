using System.Formats.Tar;
using System.IO.Compression;

namespace Netcd.TestKit;

/// <summary>Some folders of the fixtures of etcd 3.7.1.</summary>
public class Etcd37Folders : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    /// <summary>Unpacks the files whose paths have one of these beginnings, such as <c>outputs/</c>.</summary>
    public Etcd37Folders(params string[] beginnings)
    {
        foreach (var archive in beginnings.Select(ArchiveOf).Distinct())
        {
            Unpack(archive, beginnings);
        }
    }

    /// <summary>The path of an unpacked file or folder, or of a new one next to them.</summary>
    public string Path(string name) => _directory.File(name);

    /// <summary>Returns the recorded result of a command, such as <c>3.7.1</c> and <c>hashkv.json</c>.</summary>
    public (int Code, byte[] Output, string Error) Recorded(string release, string name)
    {
        var path = Path($"outputs/{release}/{name}");
        var error = File.Exists(path + ".stderr") ? File.ReadAllText(path + ".stderr").Split('\n', 2) : ["exit 0", ""];
        return (int.Parse(error[0]["exit ".Length..], null), File.Exists(path) ? File.ReadAllBytes(path) : [], error[1]);
    }

    /// <summary>Returns each command of a tool's release 3.7.1, without the tool's name, and its flags.</summary>
    public IEnumerable<(string[] Command, string[] Flags)> Commands(string tool) =>
        File.ReadLines(Path($"flags/{tool}-3.7.1.txt")).Select(line => line.Split(':')).Select(parts => (
            parts[0].Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..],
            parts[1].Split(' ', StringSplitOptions.RemoveEmptyEntries).Where(flag => flag != "-").ToArray()));

    /// <summary>Deletes the files.</summary>
    public void Dispose()
    {
        _directory.Dispose();
        GC.SuppressFinalize(this);
    }

    private static string ArchiveOf(string path) =>
        path.Split('/')[0] is ("clean" or "crash" or "downgraded" or "upgraded") and var folder ? folder : "records";

    private void Unpack(string archive, string[] beginnings)
    {
        using var file = File.OpenRead(Fixtures.Path($"etcd-3.7.1-{archive}.tar.gz"));
        using var gzip = new GZipStream(file, CompressionMode.Decompress);
        using var tar = new TarReader(gzip);
        while (tar.GetNextEntry() is { } entry)
        {
            if (entry.EntryType != TarEntryType.Directory
                && beginnings.Any(beginning => entry.Name.StartsWith(beginning, StringComparison.Ordinal)))
            {
                new FileInfo(Path(entry.Name)).Directory?.Create();
                entry.ExtractToFile(Path(entry.Name), overwrite: false);
            }
        }
    }
}
