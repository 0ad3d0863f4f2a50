using Netcd.Network.Tests;
using Netcd.Web.Metrics;

namespace Netcd.Web.Tests.Metrics;

[Collection(AloneCollection.Name)]
public sealed class FileDescriptorsTests
{
    // Earlier tests may still close a few files.
    [Fact]
    public void The_count_follows_the_open_files()
    {
        var files = Enumerable.Range(0, 500).Select(static _ => File.OpenHandle("/dev/null")).ToList();
        var open = FileDescriptors.CountOpen();
        var listed = Directory.GetFileSystemEntries("/proc/self/fd").Length;
        files.ForEach(static file => file.Dispose());

        Assert.InRange(open, listed - 100, listed + 100);
        Assert.InRange(open - FileDescriptors.CountOpen(), 400, 600);
    }
}
