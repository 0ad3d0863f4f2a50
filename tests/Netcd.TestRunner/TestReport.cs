using System.Globalization;
using System.Xml.Linq;

namespace Netcd.TestRunner;

/// <summary>Collects the results of <c>dotnet test</c>, and judges them.</summary>
internal sealed class TestReport
{
    private const int LineLengthMax = 300;

    private static readonly XNamespace Trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    private readonly List<Result> _results = [];

    /// <summary>The failures that belong to no test.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Adds the file of the trx logger, from a run that ended with this status.</summary>
    public void Read(string file, int status)
    {
        if (!File.Exists(file))
        {
            Problems.Add($"the test run ended with status {status} and without results");
            return;
        }

        var run = XElement.Load(file);
        var assemblies = run.Descendants(Trx + "UnitTest")
            .ToLookup(test => Text(test, "id"), test => Text(test.Element(Trx + "TestMethod"), "codeBase"), StringComparer.Ordinal);
        var results = run.Elements(Trx + "Results").Elements().Select(one => new Result(
            Text(one, "testName"), assemblies[Text(one, "testId")].First(), Text(one, "outcome"),
            TimeSpan.Parse(one.Attribute("duration")?.Value ?? "0", CultureInfo.InvariantCulture),
            OutputOf(one), one.Descendants(Trx + "ErrorInfo").FirstOrDefault())).ToList();
        _results.AddRange(results);

        // xunit also reports each failed test as an error of the run.
        Problems.AddRange(
            from info in run.Descendants(Trx + "RunInfo")
            let text = info.Value.Trim()
            where Text(info, "outcome") == "Error"
            where !(text.StartsWith("[xUnit.net ", StringComparison.Ordinal) && text.EndsWith(" [FAIL]", StringComparison.Ordinal))
            select text.Split('\n')[0]);
        if (status != 0 && Problems.Count == 0 && !results.Exists(result => result.Outcome == "Failed"))
        {
            Problems.Add($"the test run ended with status {status} although no test failed");
        }
    }

    public void RequireTestsIn(IEnumerable<string> assemblies) => Problems.AddRange(
        assemblies.Except(_results.Select(result => result.Assembly), StringComparer.Ordinal)
            .Select(path => $"no test ran in {Path.GetFileName(path)}"));

    /// <summary>Prints the slowest tests, what was left out, and what failed. Returns whether nothing failed.</summary>
    public bool Print(int slowest)
    {
        var ran = _results.FindAll(result => !result.IsLeftOut);
        foreach (var result in ran.OrderByDescending(result => result.Time).Take(slowest))
        {
            Console.WriteLine($"{result.Time.TotalSeconds,7:f1} s  {result.Name}");
        }

        foreach (var reason in _results.Where(result => result.IsLeftOut).GroupBy(result => result.Output, StringComparer.Ordinal)
            .OrderBy(reason => reason.Key, StringComparer.Ordinal))
        {
            List(reason.Key, [.. reason.Select(result => result.Name)]);
        }

        List<string> failed = [.. ran.Where(result => result.Outcome != "Passed").Select(Describe), .. Problems];
        if (ran.Count == 0)
        {
            failed.Add("no test ran");
        }

        List("failed", failed);
        Console.WriteLine($"{ran.Count(result => result.Outcome == "Passed")} passed, {failed.Count} failed");
        return failed.Count == 0;
    }

    // Often only the end of a long output is kept, so the list repeats how and where each test failed, and the digest of its logs.
    private static string Describe(Result result)
    {
        var details = result.Outcome == "Failed"
            ? Lines("Message").Take(8).Concat(Lines("StackTrace").Where(line => line.Contains(":line ", StringComparison.Ordinal)).Take(4))
                .Concat(result.Output.Split('\n').TakeWhile(line => line.StartsWith("| ", StringComparison.Ordinal)))
            : [];
        return string.Join("\n      ", details.Select(line => line[..Math.Min(line.Length, LineLengthMax)]).Prepend(result.Name));

        string[] Lines(string element) =>
            result.Error?.Element(Trx + element)?.Value.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? [];
    }

    private static string OutputOf(XElement result) =>
        string.Join('\n', result.Elements(Trx + "Output").Elements().Select(part => part.Value)).Trim();

    private static string Text(XElement? element, string attribute) => element?.Attribute(attribute)?.Value ?? "";

    private static void List(string title, List<string> names)
    {
        if (names.Count > 0)
        {
            Console.WriteLine($"== {names.Count} {title}:\n   {string.Join("\n   ", names)}");
        }
    }

    private sealed record Result(string Name, string Assembly, string Outcome, TimeSpan Time, string Output, XElement? Error)
    {
        // A test may be skipped only if its reason begins like this.
        public bool IsLeftOut => Outcome == "NotExecuted" && Output.StartsWith("left out ", StringComparison.Ordinal);
    }
}
