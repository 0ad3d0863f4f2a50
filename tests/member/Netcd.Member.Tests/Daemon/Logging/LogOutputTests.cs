using System.Buffers;
using Netcd.Base.GoSyntax;
using Netcd.Daemon.Logging;

namespace Netcd.Daemon.Tests.Logging;

public sealed class LogOutputTests
{
    [Theory]
    [InlineData("/nope/x",    "open sink \"/nope/x\": open /nope/x: no such file or directory")]
    [InlineData("/tmp",       "open sink \"/tmp\": open /tmp: is a directory")]
    [InlineData("",           "open sink \"\": open : no such file or directory")]
    [InlineData("http://a:1", "open sink \"http://a:1\": no sink found for scheme \"http\"")]
    public void An_output_that_cannot_be_opened_is_reported(string name, string expected) =>
        Assert.Equal(
            expected, Assert.Throws<FlagValueException>(() => LogOutput.Open([name], rotation: null)).Message);

    [Fact]
    public void Errors_while_writing_the_log_are_ignored()
    {
        var closed = new MemoryStream();
        closed.Dispose();
        using var open = new MemoryStream();
        using var output = new LogOutput([closed, open]);
        output.Write(static line => line.Write("line\n"u8));
        Assert.Equal("line\n"u8, open.ToArray());
    }

    // Like logrotate with copytruncate.
    [Fact]
    public void A_truncated_file_continues_at_its_beginning()
    {
        var path = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        try
        {
            using var output = LogOutput.Open([path], rotation: null);
            output.Write(static line => line.Write("one\n"u8));
            File.WriteAllBytes(path, []);
            output.Write(static line => line.Write("two\n"u8));
            Assert.Equal("two\n", File.ReadAllText(path));
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Fact]
    public void Fatal_lines_also_go_to_standard_error()
    {
        using var file = new MemoryStream();
        using var shown = new MemoryStream();
        using var output = new LogOutput([file], shown);
        output.Write(static line => line.Write("one\n"u8));
        output.Write(static line => line.Write("two\n"u8), endsProcess: true);
        Assert.Equal("one\ntwo\n"u8, file.ToArray());
        Assert.Equal("two\n"u8, shown.ToArray());
    }

    [Fact]
    public void A_file_may_be_given_as_a_URL()
    {
        var path = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        try
        {
            LogOutput.Open([$"file://{path}"], rotation: null).Dispose();
            Assert.True(File.Exists(path));
        }
        finally
        {
            File.Delete(path);
        }
    }
}
