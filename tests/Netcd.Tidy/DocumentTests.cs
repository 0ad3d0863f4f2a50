using System.Text.RegularExpressions;

namespace Netcd.Tidy;

/// <summary>Checks rules for documents.</summary>
public sealed partial class DocumentTests
{
    [Fact]
    public void Every_document_has_one_title()
    {
        foreach (var file in Checkout.Documents)
        {
            var inCode = false;
            var titles = 0;
            foreach (var line in Checkout.Lines(file))
            {
                inCode ^= line.StartsWith("```", StringComparison.Ordinal);
                titles += !inCode && line.StartsWith("# ", StringComparison.Ordinal) ? 1 : 0;
            }

            Assert.True(titles == 1, $"{file} has {titles} titles");
            Assert.False(inCode, $"{file} has a code block that does not end");
        }
    }

    [Fact]
    public void Links_point_to_existing_files_and_headings()
    {
        foreach (var file in Checkout.Documents)
        {
            foreach (var link in Prose(file).SelectMany(line => Link().Matches(line)))
            {
                var path = link.Groups["path"].Value;
                var target = path.Length == 0
                    ? file
                    : Path.GetRelativePath(
                        Checkout.Root, Path.GetFullPath(path, Path.Combine(Checkout.Root, Path.GetDirectoryName(file)!)));
                var isThere = Path.Exists(Path.Combine(Checkout.Root, target));
                Assert.True(isThere, $"{file} links to {path}, which does not exist");
                var heading = link.Groups["heading"].Value;
                Assert.True(
                    heading.Length == 0 || Prose(target).Where(line => line.StartsWith('#')).Select(Anchor).Contains(heading),
                    $"{file} links to {path}#{heading}, which has no such heading");
            }
        }
    }

    [Fact]
    public void Commands_of_the_readme_exist()
    {
        var readme = Checkout.Text("README.md");
        foreach (var command in new[] { "run", "test", "publish", "tools/get-peers", "tools/get-clients" })
        {
            Assert.True(File.Exists(Path.Combine(Checkout.Root, command)), command);
        }

        Assert.Contains("./run", readme, StringComparison.Ordinal);
        Assert.Contains("./test", readme, StringComparison.Ordinal);
    }

    /// <summary>Returns the lines outside code blocks.</summary>
    private static IEnumerable<string> Prose(string file)
    {
        var inCode = false;
        foreach (var line in Checkout.Lines(file))
        {
            var isFence = line.TrimStart().StartsWith("```", StringComparison.Ordinal);
            if (!inCode && !isFence)
            {
                yield return line;
            }

            inCode ^= isFence;
        }
    }

    /// <summary>Returns the anchor that GitHub generates for a heading.</summary>
    private static string Anchor(string heading) =>
        Punctuation().Replace(heading.TrimStart('#').Trim().ToLowerInvariant(), "").Replace(' ', '-');

    [GeneratedRegex(@"\]\((?!https?:)(?<path>[^)#\s]*)(#(?<heading>[^)\s]+))?\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();
}
