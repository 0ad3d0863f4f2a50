using System.Diagnostics;
using Netcd.TestKit;

namespace Netcd.Conformance.Infrastructure;

/// <summary>Runs a program until it exits.</summary>
internal static class ProcessRunner
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(3);

    public static async Task<ProcessResult> RunAsync(
        string program, IEnumerable<string> arguments, string input = "",
        IReadOnlyDictionary<string, string>? environment = null, TimeSpan? timeLimit = null)
    {
        Needs.ToStart(program);
        var start = new ProcessStartInfo(program)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        foreach (var (name, value) in environment ?? new Dictionary<string, string>(StringComparer.Ordinal))
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        await FeedAsync(process, input);
        using var limit = new CancellationTokenSource(timeLimit ?? TimeLimit);
        try
        {
            await process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException problem)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"{program} {string.Join(' ', arguments)} did not end: {await error}", problem);
        }

        return Seen.Note(new ProcessResult(process.ExitCode, await output, await error), $"{program} {string.Join(' ', start.ArgumentList)}");
    }

    // A program may reject its flags and exit before it receives its input.
    private static async Task FeedAsync(Process process, string input)
    {
        try
        {
            await process.StandardInput.WriteAsync(input);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // Its output shows whether it should have read the input.
        }
    }
}
