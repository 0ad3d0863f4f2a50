using System.Diagnostics;
using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Docs;

/// <summary>
/// The commands in the README and in docs/ work as their pages show them. Each page is one shell session in an unchanged
/// checkout, from its first command to its last.
/// </summary>
[StartsEarly]
public sealed class PageTests(ITestOutputHelper log)
{
    private static readonly TimeSpan RetryLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// Output of commands while members start or elect a leader. A reader would run the command again.
    /// </summary>
    private static readonly string[] NotReady =
    [
        "context deadline exceeded", "onnection refused", "Failed to connect", "unhealthy cluster",
        "not enough started members",
    ];

    public static TheoryData<string> PagesWithCommands =>
        [.. Pages().Where(page => Read(page).Commands.Count > 0)];

    [Theory]
    [MemberData(nameof(PagesWithCommands))]
    public async Task Commands_print_what_the_page_shows(string page)
    {
        await using var session = ShellSession.Start();
        await AssertCommandsAsync(session, page);
    }

    internal static async Task AssertCommandsAsync(ShellSession session, string page)
    {
        var differences = new List<string>();
        var commands = Read(page).Commands;

        // A single member is ready from its first answer until the next start. Members of a cluster come and go.
        var hasCluster = commands.Any(command => Regex.IsMatch(command.Text, "cluster|member"));
        var isStarting = true;
        foreach (var command in commands)
        {
            isStarting |= command.IsInBackground;
            var place = $"{page}:{command.Line}: $ {command.Text}";
            try
            {
                if (await FindDifferenceAsync(session, command, mayRepeat: isStarting || hasCluster) is { } difference)
                {
                    differences.Add($"{place}\n{difference}");
                }

                isStarting &= command.Output is not ["OK"];
            }
            catch (Exception problem) when (problem is TimeoutException or InvalidOperationException)
            {
                differences.Add($"{place}\n{problem.Message}");
                break;
            }
        }

        Assert.True(differences.Count == 0, string.Join("\n\n", differences));
    }

    [Fact]
    public void Every_block_of_commands_is_run_or_has_a_reason()
    {
        var notRun = Pages().SelectMany(page => Read(page).NotRun.Select(block => $"{page}:{block}")).ToList();
        log.WriteLine($"{notRun.Count} blocks are not run:\n{string.Join('\n', notRun)}");
        Assert.Empty(Pages().SelectMany(page => Read(page).Mistakes.Select(block => $"{page}:{block}")));
    }

    private static async Task<string?> FindDifferenceAsync(ShellSession session, ShellCommand command, bool mayRepeat)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var output = await session.RunAsync(command);
            var difference = ExpectedOutput.FindDifference(command.Output, output);
            var text = string.Join('\n', output);
            if (difference is null)
            {
                return null;
            }

            var isReady = !Transient.IsSaidIn(text)
                && !NotReady.Any(message => text.Contains(message, StringComparison.Ordinal));
            if (!mayRepeat || isReady || clock.Elapsed > RetryLimit)
            {
                return $"{difference}\nwhole output:\n{text}";
            }

            await Task.Delay(RetryPause);
        }
    }

    private static IEnumerable<string> Pages() =>
        Directory.EnumerateFiles(Path.Combine(Fixtures.RepositoryRoot, "docs"), "*.md", SearchOption.AllDirectories)
            .Append(Path.Combine(Fixtures.RepositoryRoot, "README.md"))
            .Select(file => Path.GetRelativePath(Fixtures.RepositoryRoot, file))
            .Order(StringComparer.Ordinal);

    private static ConsoleBlocks Read(string page) =>
        ConsoleBlocks.Read(File.ReadAllLines(Path.Combine(Fixtures.RepositoryRoot, page)));
}
