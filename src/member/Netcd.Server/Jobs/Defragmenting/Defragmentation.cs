using Netcd.Base;
using Netcd.Server.Jobs.Compaction;
using Netcd.Server.Loops.Shared;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.Defragmenting;

/// <summary>A defragmentation that a client asks for.</summary>
internal static class Defragmentation
{
    internal static async Task RunAsync(MemberCore core, MvccStore store, CancellationToken cancellation)
    {
        // Operators compact, then defragment at once, and expect the file to shrink. A compaction works in the
        // background, and whatever it has yet to remove would be copied. The wait is limited, because a compaction can
        // last longer than any client waits.
        try
        {
            await store.WhenCompactedAsync().WaitAsync(core.Options.RequestTimeout, core.Options.Time, cancellation);
        }
        catch (TimeoutException)
        {
            core.Log(
                RaftLogLevel.Information,
                "defragmenting during a compaction",
                ("compact-revision", store.CompactRevision));
        }

        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            var backend = store.Backend;
            try
            {
                await new StoreLog(core.Options.Log, store).DefragmentAsync(core.Layout.Database, core.Options.Time);
                return;
            }
            catch (ObjectDisposedException) when (backend.IsRetired && !core.State.IsStopping)
            {
                // A leader's snapshot is replacing the database, and brings its own free pages.
                while (store.Backend == backend && !core.State.IsStopping)
                {
                    await Task.Delay(core.Options.TickInterval, core.Options.Time, cancellation);
                }
            }
        }
    }
}
