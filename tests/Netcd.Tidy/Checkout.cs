using System.Diagnostics;
using Netcd.TestKit;

namespace Netcd.Tidy;

/// <summary>The files that git tracks, as they are in the working tree.</summary>
internal static class Checkout
{
    public static string Root => Fixtures.RepositoryRoot;

    public static IReadOnlyList<string> Files { get; } = List();

    public static IEnumerable<string> Sources =>
        Files.Where(file => file.EndsWith(".cs", StringComparison.Ordinal));

    public static IEnumerable<string> Documents =>
        Files.Where(file => file.EndsWith(".md", StringComparison.Ordinal));

    /// <summary>Returns the name of the project folder that holds a file.</summary>
    public static string ProjectOf(string file) =>
        file.Split('/').FirstOrDefault(part => part.StartsWith("Netcd.", StringComparison.Ordinal)) ?? file.Split('/')[1];

    public static string Text(string file) => File.ReadAllText(Path.Combine(Root, file));

    public static string[] Lines(string file) => File.ReadAllLines(Path.Combine(Root, file));

    private static List<string> List()
    {
        Needs.That(Path.Exists(Path.Combine(Root, ".git")), "needs a git checkout");
        var start = new ProcessStartInfo("git", ["ls-files", "--cached", "--others", "--exclude-standard"])
        {
            WorkingDirectory = Root, RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
        return [.. output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(file => File.Exists(Path.Combine(Root, file)))];
    }
}
