using System.Text;

namespace Netcd.CommandLine.Tests;

public sealed class ProgramConsoleTests
{
    [Theory]
    [InlineData(new byte[] { 0x61, 0xff, 0x62 })]
    [InlineData(new byte[] { 0xed, 0xb0, 0x80, 0xf0, 0x9f, 0x98, 0x80 })]
    [InlineData(new byte[] { 0xc3, 0xa9, 0x80 })]
    public void Arguments_with_invalid_UTF8_are_written_unchanged(byte[] bytes)
    {
        using var output = new MemoryStream();
        using var error = new MemoryStream();
        using var console = new ProgramConsole(
            Stream.Null, output, error, new Dictionary<string, string>(StringComparer.Ordinal));
        console.Write(ArgumentBytes.Text(bytes));
        console.WriteError(ArgumentBytes.Text(bytes));
        Assert.Equal(bytes, output.ToArray());
        Assert.Equal(bytes, error.ToArray());
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-8, marked")]
    [InlineData("utf-16")]
    [InlineData("utf-16, marked")]
    [InlineData("utf-16BE")]
    [InlineData("utf-16BE, marked")]
    public void Input_lines_are_read_in_the_encodings_that_editors_use(string name)
    {
        var encoding = Encoding.GetEncoding(name.Split(',')[0]);
        byte[] mark = name.Contains("marked", StringComparison.Ordinal) ? encoding.GetPreamble() : [];

        // In UTF-16, the last two characters contain the byte of a line feed.
        using var input = new MemoryStream([.. mark, .. encoding.GetBytes("m\u010ae\n\nb\u0a0a\r\nlast")]);
        using var console = new ProgramConsole(
            input, Stream.Null, Stream.Null, new Dictionary<string, string>(StringComparer.Ordinal));
        Assert.Equal("m\u010ae", console.ReadLine());
        Assert.Equal("", console.ReadTerminatedLine());
        Assert.Equal("b\u0a0a\r", console.ReadLine());
        Assert.False(console.IsInputAtEnd);
        Assert.Equal("last", console.ReadLine());
        Assert.True(console.IsInputAtEnd);
        Assert.Null(console.ReadLine());
    }

    [Fact]
    public void Reading_a_line_leaves_the_rest_for_the_next_reader()
    {
        using var input = new MemoryStream("one\ntwo\n"u8.ToArray());
        using var console = new ProgramConsole(
            input, Stream.Null, Stream.Null, new Dictionary<string, string>(StringComparer.Ordinal));
        Assert.Equal("one", console.ReadLine());
        Assert.Equal(4, input.Position);
    }

    [Fact]
    public void Output_and_errors_replace_the_line_about_progress()
    {
        Assert.Equal(
            "\r1 key\e[K\r\e[Ka\n\r2 keys\e[K\r\e[Kproblem\n",
            OnTerminal(console =>
            {
                console.ShowProgress("1 key");
                console.WriteLine("a");
                console.ShowProgress("2 keys");
                console.WriteErrorLine("problem");
                console.HideProgress();
            }));
    }

    [Fact]
    public void Progress_does_not_overwrite_half_a_line() =>
        Assert.Equal(
            "half a line",
            OnTerminal(console =>
            {
                console.Write("half a");
                console.ShowProgress("1 key");
                console.Write(" line");
            }));

    private static string OnTerminal(Action<ProgramConsole> write)
    {
        using var shown = new MemoryStream();
        using var console = new ProgramConsole(
            Stream.Null, shown, shown, new Dictionary<string, string>(StringComparer.Ordinal))
        {
            IsOutputTerminal = true,
            IsErrorTerminal = true,
        };
        write(console);
        console.Flush();
        return Encoding.UTF8.GetString(shown.ToArray());
    }
}
