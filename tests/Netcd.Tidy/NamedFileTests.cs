using System.Text.RegularExpressions;

namespace Netcd.Tidy;

/// <summary>Checks that the files and commands named in documents exist.</summary>
public sealed partial class NamedFileTests
{
    private const string Index = "docs/README.md";
    private const string Questions = "| I want to … | open |";
    private const int FilesPerQuestionMax = 3;

    [Fact]
    public void Each_question_in_the_architecture_points_to_a_few_existing_files()
    {
        var rows = Checkout.Lines("ARCHITECTURE.md").SkipWhile(line => line != Questions).Skip(2)
            .TakeWhile(line => line.StartsWith('|')).ToList();
        Assert.NotEmpty(rows);
        foreach (var row in rows)
        {
            var files = Quoted().Matches(row.Split('|')[2]).Select(match => match.Groups[1].Value).ToList();
            Assert.InRange(files.Count, 1, FilesPerQuestionMax);
            Assert.Empty(files.Except(Checkout.Files, StringComparer.Ordinal));
        }
    }

    [Fact]
    public void Source_files_that_documents_name_exist()
    {
        var names = Checkout.Files.Select(file => Path.GetFileName(file)).ToHashSet(StringComparer.Ordinal);
        foreach (var document in Checkout.Documents)
        {
            var missing = SourceFile().Matches(Checkout.Text(document)).Select(match => match.Groups["name"].Value)
                .Where(name => !names.Contains(name));
            Assert.True(!missing.Any(), $"{document} names {string.Join(", ", missing)}");
        }
    }

    [Fact]
    public void Scripts_that_documents_name_exist()
    {
        foreach (var document in Checkout.Documents)
        {
            var missing = Script().Matches(Checkout.Text(document)).Select(match => match.Value)
                .Where(script => !Path.Exists(Path.Combine(Checkout.Root, script)));
            Assert.True(!missing.Any(), $"{document} names {string.Join(", ", missing)}");
        }
    }

    // A filter that matches nothing passes without a word, so a script would no longer test anything.
    [Fact]
    public void Tests_that_scripts_run_by_name_exist()
    {
        var tests = Checkout.Sources.Where(file => file.StartsWith("tests/", StringComparison.Ordinal))
            .SelectMany(file => TestName().Matches(Checkout.Text(file)).Select(match => match.Value)).ToList();
        foreach (var script in Checkout.Files.Where(file => file.StartsWith("tools/", StringComparison.Ordinal)))
        {
            var missing = TestName().Matches(Checkout.Text(script)).Select(match => match.Value)
                .Where(name => !tests.Exists(test => test.StartsWith(name, StringComparison.Ordinal)));
            Assert.True(!missing.Any(), $"{script} names {string.Join(", ", missing)}");
        }
    }

    [Fact]
    public void Each_shortcut_names_tests_that_exist()
    {
        var tests = string.Concat(
            Checkout.Sources.Where(file => file.StartsWith("tests/", StringComparison.Ordinal)).Select(Checkout.Text));
        var rows = Checkout.Lines("docs/developers/shortcuts.md")
            .Where(line => line.StartsWith('|') && !line.StartsWith("| file |", StringComparison.Ordinal)
                && !line.StartsWith("| ---", StringComparison.Ordinal))
            .ToList();
        Assert.NotEmpty(rows);
        foreach (var row in rows)
        {
            var names = Quoted().Matches(row.Split('|')[3]).Select(match => match.Groups[1].Value).ToList();
            Assert.True(
                names.Count > 0 && names.TrueForAll(name => tests.Contains($"class {name}", StringComparison.Ordinal)
                    || tests.Contains($" {name}(", StringComparison.Ordinal)),
                row);
        }
    }

    [Fact]
    public void The_index_lists_every_page()
    {
        var index = Checkout.Text(Index);
        var pages = Checkout.Documents.Where(file => Path.GetDirectoryName(file) is "docs" or "docs/guides" or "docs/reference" or "docs/developers" && file != Index);
        Assert.All(pages, page => Assert.Contains($"]({page["docs/".Length..]})", index, StringComparison.Ordinal));
    }

    [Fact]
    public void The_readme_links_to_the_index() =>
        Assert.Contains($"]({Index})", Checkout.Text("README.md"), StringComparison.Ordinal);

    [GeneratedRegex(@"\b[A-Z][a-z]*(_[A-Za-z0-9]+){3,}", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex TestName();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Quoted();

    [GeneratedRegex(
        @"`([\w./-]+/)?(?<name>[\w.-]+\.(cs|csproj|proto|tsv))`",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex SourceFile();

    [GeneratedRegex(
        @"(?<![\w./-])(tools|bench)/[\w-]+(\.[\w-]+)*",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Script();
}
