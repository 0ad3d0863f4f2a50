using System.IO.Compression;
using Netcd.Disk;
using Netcd.TestKit;

namespace Netcd.Offline.Tests.Support;

/// <summary>A temporary directory with copies of fixtures.</summary>
internal sealed class OfflineFixture : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("netcd-offline-").FullName;

    public OfflineFixture() => Tools = new OfflineTools(RealDisk.Instance) { Log = Log };

    public RecordedLog Log { get; } = new();

    public OfflineTools Tools { get; }

    public string Path(string name) => System.IO.Path.Combine(_root, name);

    /// <summary>
    /// Unpacks a snapshot from the etcd of a kube-apiserver (revision 269, 279 records), and returns its path.
    /// </summary>
    public string KubeRegistry()
    {
        var path = Path("kube-registry.snap");
        Fixtures.Gunzip("kube-registry.snap.gz", path);
        return path;
    }

    /// <summary>Unpacks a member's data directory, and returns its path.</summary>
    public string DataDirectory(string fixture)
    {
        var directory = Path(fixture);
        Directory.CreateDirectory(directory);
        Fixtures.Unpack($"{fixture}.tar.gz", directory);
        return System.IO.Path.Combine(directory, "data");
    }

    /// <summary>Compresses a file with gzip.</summary>
    public static void Compress(string path, string target)
    {
        using var source = File.OpenRead(path);
        using var gzip = new GZipStream(File.Create(target), CompressionLevel.Fastest);
        source.CopyTo(gzip);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);
}
