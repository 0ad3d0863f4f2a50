using System.Text;
using Netcd.Daemon.Logging;
using Netcd.Daemon.Process;
using Netcd.TestKit;

namespace Netcd.Daemon.Tests.Process;

public sealed class OpenFilesMonitorTests
{
    [Fact]
    public void Using_four_fifths_of_the_file_descriptors_causes_a_warning()
    {
        using var stream = new MemoryStream();
        using var provider = new ZapLoggerProvider(new LogOutput([stream]), console: false, TimeProvider.System);
        var time = new ManualTime();
        var used = 799;
        using var watch = new OpenFilesMonitor(provider.CreateLogger("a"), time, () => used, 1000);
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(0, stream.Length);
        used = 800;
        time.Advance(TimeSpan.FromSeconds(10));
        Assert.EndsWith(
            "\"msg\":\"80% of file descriptors are used\",\"used\":800,\"limit\":1000}\n",
            Encoding.UTF8.GetString(stream.ToArray()),
            StringComparison.Ordinal);
    }
}
