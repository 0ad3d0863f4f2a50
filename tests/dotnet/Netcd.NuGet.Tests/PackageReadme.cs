using System.Text.RegularExpressions;
using Netcd.TestKit;

namespace Netcd.NuGet.Tests;

/// <summary>The code blocks of a package's README form one program, and its text blocks are the output.</summary>
internal static class PackageReadme
{
    /// <summary>The endpoint in the examples. Tests replace it with that of their own member.</summary>
    public const string Endpoint = "http://127.0.0.1:2379";

    /// <summary>The program, which takes the endpoint as its argument.</summary>
    public static string Program(string package) => Blocks(package, "csharp").Replace($"\"{Endpoint}\"", "args[0]");

    public static string Blocks(string package, string language)
    {
        var text = File.ReadAllText($"{Fixtures.RepositoryRoot}/packaging/nuget/{package}/README.md");
        var blocks = Regex.Matches(text, $"```{language}\n(.*?)```", RegexOptions.Singleline);
        Assert.NotEmpty(blocks);
        return string.Concat(blocks.Select(block => block.Groups[1].Value));
    }
}
