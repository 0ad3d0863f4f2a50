using System.Runtime.InteropServices;

namespace Netcd.TestRunner;

/// <summary>Implements <c>tools/run-tests</c>, which describes it. It runs in the root of the checkout.</summary>
internal static class Program
{
    private static async Task<int> Main(string[] arguments)
    {
        using var stop = new CancellationTokenSource();
        var signalStatus = 0;
        using var hangUp = StopAt(PosixSignal.SIGHUP, 129);
        using var interrupt = StopAt(PosixSignal.SIGINT, 130);
        using var terminate = StopAt(PosixSignal.SIGTERM, 143);
        try
        {
            return await RunAsync(RunnerOptions.Parse(arguments), stop.Token);
        }
        catch (Exception problem) when (problem is FormatException or FileNotFoundException)
        {
            await Console.Error.WriteLineAsync($"run-tests: {problem.Message}");
            return 2;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return signalStatus;
        }

        PosixSignalRegistration StopAt(PosixSignal signal, int status) => PosixSignalRegistration.Create(signal, context =>
        {
            (context.Cancel, signalStatus) = (true, status);
            stop.Cancel();
        });
    }

    private static async Task<int> RunAsync(RunnerOptions options, CancellationToken stop)
    {
        Orphans.Adopt();
        Array.ForEach(Directory.CreateDirectory(options.Results).GetFiles("*.trx"), old => old.Delete());
        var report = new TestReport();

        // The tests of whole programs make hosts and subnets. Some of the others need the way to NuGet.
        var batches = options.Assemblies.GroupBy(path => Path.GetFileName(path) == "Netcd.Conformance.dll");
        foreach (var (index, batch) in batches.OrderBy(batch => batch.Key).Index())
        {
            var file = Path.Combine(options.Results, $"{index + 1}.trx");
            await new TestBatch([.. batch], options.Filter, file, hasOwnNetwork: batch.Key).RunAsync(report, stop);
        }

        if (options.Filter.Length == 0 || options.InEachProject)
        {
            report.RequireTestsIn(options.Assemblies);
        }

        return report.Print(options.Slowest) ? 0 : 1;
    }
}
