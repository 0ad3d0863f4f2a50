using System.Text;
using Netcd.Base.GoSyntax;

namespace Netcd.Base.Tests.GoSyntax;

public sealed class GoJsonTests
{
    [Theory]
    [InlineData("a\"\\/",             @"a\""\\/")]
    [InlineData("\b\f\n\r\t",         @"\b\f\n\r\t")]
    [InlineData("\0\u001f\u007f",     "\\u0000\\u001f\u007f")]
    [InlineData("<>&'",               @"\u003c\u003e\u0026'")]
    [InlineData("\u2027\u2028\u2029", "\u2027\\u2028\\u2029")]
    [InlineData("é😀",                "é😀")]
    public void A_string_has_the_escapes_of_Go(string value, string expected)
    {
        var text = new StringBuilder();

        GoJson.AppendStrings(text, [value, ""]);

        Assert.Equal($"[\"{expected}\",\"\"]", text.ToString());
    }
}
