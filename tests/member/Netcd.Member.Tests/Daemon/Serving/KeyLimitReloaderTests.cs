using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Daemon.Logging;
using Netcd.Daemon.Serving;
using Netcd.TestKit;

namespace Netcd.Daemon.Tests.Serving;

public sealed class KeyLimitReloaderTests
{
    [Fact]
    public void A_file_that_is_half_written_bad_or_missing_keeps_the_old_rules()
    {
        using var directory = new TemporaryDirectory();
        using var log = new MemoryStream();
        using var provider = new ZapLoggerProvider(new LogOutput([log]), console: false, TimeProvider.System);
        var (path, time) = (directory.File("limits"), new ManualTime());
        File.WriteAllText(path, "/a/ 100");
        using var reloader = new KeyLimitReloader(path, time, provider.CreateLogger("a"));
        (long, bool) After(int looks, string? text)
        {
            File.Delete(path);
            if (text is not null)
            {
                File.WriteAllText(path, text);
            }

            Enumerable.Range(0, looks).ToList().ForEach(_ => time.Advance(KeyLimitReloader.Interval));
            return (reloader.Source.Rules.All.Single().KeysMax, reloader.Source.IsFileBad);
        }

        Assert.Equal((100, false), After(1, "/a/ 5"));
        Assert.Equal((50000, false), After(2, "/a/ 50000"));
        Assert.Equal((50000, true), After(9, "/a/ 7\n/b/ many"));
        Assert.Single(Encoding.UTF8.GetString(log.ToArray()).Split('\n'), line => line.Contains("\"error\":\"line 2: ", StringComparison.Ordinal));
        Assert.Equal((50000, true), After(2, null));
        Assert.Equal((50000, false), After(2, "/a/ 50000"));
    }

    [Fact]
    public void A_file_is_read_while_an_editor_has_locked_it()
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory.File("limits"), "/a/ 1");
        using var locked = new FileStream(directory.File("limits"), FileMode.Open, FileAccess.ReadWrite, FileShare.None);
        using var reloader = new KeyLimitReloader(directory.File("limits"), new ManualTime(), NullLogger.Instance);
        Assert.Single(reloader.Source.Rules.All);
    }

    [Theory]
    [InlineData("missing", "no such file or directory")]
    [InlineData("", "it is read again and again")]
    [InlineData("/dev/zero", "it is read again and again")]
    [InlineData("bad", "line 1: expected PREFIX KEYS, PREFIX KEYS warn, or PREFIX none")]
    [InlineData("large", "the file is larger than 256 KiB")]
    public void A_file_that_cannot_be_used_stops_the_start(string name, string problem)
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory.File("bad"), "/a/");
        File.WriteAllText(directory.File("large"), new string('\n', 1 << 20));
        var refusal = Assert.Throws<StartException>(() => new KeyLimitReloader(directory.File(name), new ManualTime(), NullLogger.Instance));
        Assert.StartsWith($"cannot use --key-limits=\"{directory.File(name)}\": ", refusal.Message, StringComparison.Ordinal);
        Assert.EndsWith(problem, refusal.Message, StringComparison.Ordinal);
    }
}
