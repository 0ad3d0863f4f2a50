using Netcd.CommandLine;
using Netcd.Commands;
using Netcd.Commands.Files;
using Netcd.Commands.Objects;
using Netcd.Ctl.Session;
using Netcd.Inspect.Reading;
using Netcd.Live;

namespace Netcd.Ctl.Commands.Undelete;

/// <summary>
/// Runs a command that writes keys into the cluster, from a backup or from the cluster's own history.
/// </summary>
internal static class RestoreRun
{
    public static bool HasSource(Invocation invocation) => invocation.Changed(StoreFlags.From);

    /// <summary>Refuses flags that select a part of a backup if no backup is named.</summary>
    public static void RequireSourceOfFlags(Invocation invocation)
    {
        if (!HasSource(invocation)
            && invocation.Command.PersistentFlags.Shown.FirstOrDefault(flag => flag.IsChanged) is { } lone)
        {
            throw new ExitException(ExitCodes.BadArguments, $"--{lone.Name} needs --{StoreFlags.From}");
        }
    }

    /// <summary>A <see cref="RestoreStores"/> for a command with the flags of <see cref="StoreFlags"/>.</summary>
    public static async Task RunAsync(
        Invocation invocation, Func<IStoreReader, KeyRestorer, CancellationToken, Task> body)
    {
        RequireSourceOfFlags(invocation);
        await using var cluster = await CommandSession.OpenReaderAsync(invocation);
        await InspectionRun.RunAsync(
            invocation,
            HasSource(invocation) ? StoreFlags.OpenStoreAsync : _ => ValueTask.FromResult<IStoreReader>(cluster),
            (source, cancellation) => body(source, new KeyRestorer(cluster), cancellation));
    }
}
