using Netcd.Base.GoSyntax;

namespace Netcd.Base.Tests.GoSyntax;

/// <summary>Expected texts are those of Go's path/filepath.</summary>
public sealed class GoPathTests
{
    [Theory]
    [InlineData("",            ".")]
    [InlineData("/",           "/")]
    [InlineData("a//b/./c/",   "a/b/c")]
    [InlineData("link/../d",   "d")]
    [InlineData("../../a",     "../../a")]
    [InlineData("a/../../b",   "../b")]
    [InlineData("/../a",       "/a")]
    [InlineData("a/..",        ".")]
    public void Clean_gives_the_shortest_form(string path, string expected) =>
        Assert.Equal(expected, GoPath.Clean(path));

    [Theory]
    [InlineData("",     "member/snap")]
    [InlineData("d/",   "d/member/snap")]
    [InlineData("./d",  "d/member/snap")]
    [InlineData("/",    "/member/snap")]
    public void Join_adds_a_name(string directory, string expected) =>
        Assert.Equal(expected, GoPath.Join(directory, "member/snap"));
}
