using System.Buffers;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Netcd.Daemon.Logging;
using Netcd.TestKit;

namespace Netcd.Daemon.Tests.Logging;

public sealed class ZapLoggerTests
{
    [Fact]
    public void Lines_have_etcds_format()
    {
        using var stream = new MemoryStream();
        using var provider = new ZapLoggerProvider(new LogOutput([stream]), console: false, TimeProvider.System);
        var logger = provider.CreateLogger("Netcd.Server.Member");
        logger.LogWarning("rejected connection on client endpoint {RemoteAddr} {Took} {Urls}", "1.2.3.4:5", TimeSpan.FromMilliseconds(7), new[] { "a", "b" });

        var text = Encoding.UTF8.GetString(stream.ToArray());
        Assert.EndsWith("\n", text, StringComparison.Ordinal);
        using var json = JsonDocument.Parse(text);
        Assert.Equal(
            ["level", "ts", "caller", "msg", "remote-addr", "took", "urls"],
            json.RootElement.EnumerateObject().Select(property => property.Name));
        Assert.Equal("warn", json.RootElement.GetProperty("level").GetString());
        Assert.Equal("server/member", json.RootElement.GetProperty("caller").GetString());
        Assert.Equal("rejected connection on client endpoint", json.RootElement.GetProperty("msg").GetString());
        Assert.Equal("7ms", json.RootElement.GetProperty("took").GetString());
        Assert.Matches(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}(Z|[+-]\d{4})$", json.RootElement.GetProperty("ts").GetString());
    }

    [Fact]
    public void Lines_below_the_configured_level_are_dropped()
    {
        using var stream = new MemoryStream();
        using var provider = new ZapLoggerProvider(new LogOutput([stream]), console: false, TimeProvider.System);
        provider.CreateLogger("a").LogDebug("no");
        Assert.Equal(0, stream.Length);
        provider.Level = LogLevel.Debug;
        provider.CreateLogger("a").LogDebug("yes");
        Assert.NotEqual(0, stream.Length);
    }

    [Fact]
    public void Fatal_lines_are_written_at_every_level()
    {
        using var stream = new MemoryStream();
        using var provider = new ZapLoggerProvider(new LogOutput([stream]), console: false, TimeProvider.System)
        {
            Level = LogLevel.Error,
        };
        provider.Write(LogLevel.Information, "a", "no", [], null);
        provider.Write(LogLevel.Warning, "a", "no", [], null);
        Assert.Equal(0, stream.Length);
        provider.BeginEnd();
        provider.CreateLogger("a").LogInformation("no");
        provider.CreateLogger("a").LogWarning("yes");
        Assert.Equal(1, Encoding.UTF8.GetString(stream.ToArray()).Count(static c => c == '\n'));
    }

    [Fact]
    public void Repeated_messages_are_sampled_every_second()
    {
        var time = new ManualTime();
        var sampler = new LogSampler(time);
        Assert.Equal(109, Enumerable.Range(0, 1000).Count(_ => sampler.IsWanted(LogLevel.Warning, "a")));
        Assert.True(sampler.IsWanted(LogLevel.Warning, "b"));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(sampler.IsWanted(LogLevel.Warning, "a"));
    }

    [Fact]
    public void The_console_format_is_separated_by_tabs()
    {
        var buffer = new ArrayBufferWriter<byte>();
        ZapFormatter.Write(buffer, console: true, DateTimeOffset.UnixEpoch, LogLevel.Information, "a/b", "hello", [new("k", 1L), new("l", "a,b")], null);
        ZapFormatter.Write(buffer, console: true, DateTimeOffset.UnixEpoch, LogLevel.Warning, "a/b", "hello", [], null);
        Assert.Equal(
            "1970-01-01T00:00:00.000000Z\tinfo\ta/b\thello\t{\"k\": 1, \"l\": \"a,b\"}\n1970-01-01T00:00:00.000000Z\twarn\ta/b\thello\n",
            Encoding.UTF8.GetString(buffer.WrittenSpan));
    }
}
