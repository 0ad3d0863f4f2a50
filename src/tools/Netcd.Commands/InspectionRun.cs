using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Inspect.Reading;

namespace Netcd.Commands;

/// <summary>Runs the body of a command that reads a store.</summary>
public static class InspectionRun
{
    // Progress is shown only for work that takes longer than this.
    private const int SilentSeconds = 1;

    /// <summary>
    /// Opens the store and runs the body. On a terminal, it shows how many keys have been read. If the user presses
    /// Ctrl-C or the store cannot be read, the program ends with its usual exit code.
    /// </summary>
    public static async Task RunAsync(
        Invocation invocation, StoreOpener open, Func<IStoreReader, CancellationToken, Task> body)
    {
        using var signals = new SignalScope(invocation.Cancellation, endsAtSecond: true);
        try
        {
            await using var store = await open(invocation);
            using var progress = new ProgressBar(
                invocation.Console, TimeProvider.System, TimeSpan.FromSeconds(SilentSeconds));
            await using var reader = new ReportingReader(store, progress);
            await body(reader, signals.Token);
        }
        catch (OperationCanceledException) when (signals.IsSignalled)
        {
            throw signals.Interrupted();
        }
        catch (StoreReadException problem)
        {
            throw new ExitException(ExitCodes.Error, problem.Message);
        }
    }
}
