using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Utl;

/// <summary>
/// Runs command lines with both programs, each in its own directory with the same files. Compares the output, the exit
/// codes, and the error lines without times.
/// </summary>
internal sealed partial class UtlPair : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public UtlPair()
    {
        Directory.CreateDirectory(Go(""));
        Directory.CreateDirectory(Ours(""));
    }

    public string Go(string name) => _directory.File(Path.Combine("go", name));

    public string Ours(string name) => _directory.File(Path.Combine("ours", name));

    /// <summary>Creates a file in both directories.</summary>
    public void Give(string name, byte[] content)
    {
        File.WriteAllBytes(Go(name), content);
        File.WriteAllBytes(Ours(name), content);
    }

    public Task<ProcessResult> RunGoAsync(string line) => RunAsync(Programs.GoEtcdutl, Go(""), line);

    public Task<ProcessResult> RunOursAsync(string line) => RunAsync(Programs.NetcdUtl, Ours(""), line);

    /// <summary>
    /// Runs the command line with both programs, checks that their results are equal, and returns the result.
    /// </summary>
    public async Task<ProcessResult> CompareAsync(string line)
    {
        var go = Normal(await RunGoAsync(line));
        var ours = Normal(await RunOursAsync(line));
        ours = ours with { Error = WithoutRaisedTerm(ours.Error) };
        Assert.Equal($"{line}\n{go.Output}{go.Error}", $"{line}\n{ours.Output}{ours.Error}");
        Assert.Equal(go, ours);
        return ours;
    }

    /// <summary>Removes the log line about the term, which only netcd raises together with the revision.</summary>
    public static string WithoutRaisedTerm(string errors) =>
        errors.Contains("\tbumping latest revision\t", StringComparison.Ordinal) ? RaisedTerm().Replace(errors, "") : errors;

    public void Dispose() => _directory.Dispose();

    private static Task<ProcessResult> RunAsync(string program, string directory, string line)
    {
        string[] arguments = ["-C", directory, program, .. line.Split(' ', StringSplitOptions.RemoveEmptyEntries)];
        return ProcessRunner.RunAsync("env", arguments, timeLimit: TimeSpan.FromMinutes(3));
    }

    private static ProcessResult Normal(ProcessResult result) =>
        result with { Error = Took().Replace(Time().Replace(result.Error, "TIME\t"), "\"took\": \"TIME\"") };

    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:Z|[+-]\d\d:?\d\d)\t", RegexOptions.Multiline)]
    private static partial Regex Time();

    [GeneratedRegex(@"^\S+\tinfo\t\S+\tThe raft term is raised .*\n", RegexOptions.Multiline)]
    private static partial Regex RaisedTerm();

    [GeneratedRegex("\"took\": \"[^\"]*\"")]
    private static partial Regex Took();
}
