using System.Diagnostics;

namespace Netcd.TestRunner;

/// <summary>One call of <c>dotnet test</c>, which runs two assemblies at a time.</summary>
internal sealed class TestBatch(string[] assemblies, string filter, string resultFile, bool hasOwnNetwork)
{
    // At the lowest priority, tests may wait half an hour for a processor. A run that hangs must end before its caller gives up.
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(120);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(30);

    // The report has the same facts.
    private static readonly string[] Noise =
        ["[xUnit.net ", "  Skipped ", "VSTest version", "Starting test execution", "A total of ", "Results File: ", "No test matches"];

    private int _passed;

    public async Task RunAsync(TestReport report, CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        using var process = Start();
        var printing = PrintAsync(process.StandardOutput);
        try
        {
            var nextProgress = ProgressInterval;
            while (!process.HasExited && clock.Elapsed < TimeLimit)
            {
                // Tested programs check whether a process is gone.
                Orphans.Reap(except: process.Id);
                await Task.Delay(50, stop);
                if (clock.Elapsed >= nextProgress)
                {
                    Console.WriteLine($"   {Volatile.Read(ref _passed)} tests have passed after {clock.Elapsed.TotalSeconds:f0} s");
                    nextProgress += ProgressInterval;
                }
            }

            if (!process.HasExited)
            {
                report.Problems.Add($"the tests did not end within {TimeLimit.TotalMinutes} minutes");
            }
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            report.Problems.AddRange((await Orphans.EndAsync()).Select(line => $"left running: {line}"));
        }

        await printing;
        stop.ThrowIfCancellationRequested();
        Console.WriteLine($"== {clock.Elapsed.TotalSeconds:f0} s");
        report.Read(resultFile, process.ExitCode);
    }

    private Process Start()
    {
        // A shell starts background processes with SIGINT and SIGQUIT ignored, and nohup adds SIGHUP. Tested programs
        // would inherit that.
        string[] arguments =
        [
            "--default-signal=INT,QUIT,HUP", .. hasOwnNetwork ? ["tools/checks/own-network"] : Array.Empty<string>(),
            "dotnet", "test", .. assemblies, "--nologo", "--logger", "console;verbosity=normal",
            "--logger", $"trx;LogFileName={resultFile}", .. filter.Length > 0 ? ["--filter", filter] : Array.Empty<string>(),
            "--", "RunConfiguration.MaxCpuCount=2",
        ];
        var process = Process.Start(new ProcessStartInfo("env", arguments)
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, Environment = { ["DOTNET_CLI_UI_LANGUAGE"] = "en" },
        })!; // Null only with a shell.
        process.StandardInput.Close();
        return process;
    }

    private async Task PrintAsync(StreamReader output)
    {
        while (await output.ReadLineAsync() is { } line)
        {
            if (line.StartsWith("  Passed ", StringComparison.Ordinal))
            {
                Interlocked.Increment(ref _passed);
            }
            else if (line.Length > 0 && !Noise.Any(start => line.StartsWith(start, StringComparison.Ordinal)))
            {
                Console.WriteLine(line);
            }
        }
    }
}
