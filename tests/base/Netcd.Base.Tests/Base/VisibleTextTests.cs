namespace Netcd.Base.Tests;

public sealed class VisibleTextTests
{
    [Theory]
    [InlineData("plain 日本 😀💀", "plain 日本 😀💀")]
    [InlineData("\e[2J\0\n\t\r\u007f\u009b", @"\x1b[2J\x00\n\t\r\x7f\x9b")]
    [InlineData("gnp\u202efdp", @"gnp\u202efdp")]
    public void Characters_that_control_a_terminal_are_escaped(string text, string shown)
    {
        Assert.Equal(shown, VisibleText.Of(text));
        Assert.Equal(shown, VisibleText.Of(ByteText.Bytes(text)));
    }

    [Fact]
    public void Bytes_that_are_not_utf_8_are_escaped()
    {
        byte[] bytes = [0x61, 0xff, 0xc3, 0xa9, 0xc3];
        Assert.Equal(@"a\xffé\xc3", VisibleText.Of(bytes));
        Assert.Equal(@"a\xffé\xc3", VisibleText.Of(ByteText.Of(bytes)));
    }

    [Theory]
    [InlineData("two\r\n\tlines", true)]
    [InlineData("", true)]
    [InlineData("bell\a", false)]
    [InlineData("\0", false)]
    public void Text_may_have_lines_and_tabs(string text, bool isText) =>
        Assert.Equal(isText, VisibleText.IsText(ByteText.Bytes(text)));
}
