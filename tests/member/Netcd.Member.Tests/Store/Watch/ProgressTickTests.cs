using System.Runtime.CompilerServices;
using Netcd.Store.Watch;

namespace Netcd.Store.Tests;

public sealed class ProgressTickTests
{
    [Fact]
    public void A_closed_stream_is_not_kept_for_its_next_progress_tick()
    {
        using var fixture = new WatchFixture();
        var staying = fixture.Open(out var sink);
        staying.Create(new WatchRequest { Key = "a"u8, ProgressNotify = true });
        fixture.Run(sink);

        var closed = Enumerable.Range(0, 100).Select(_ => WatchAndLeave(fixture)).ToList();
        GC.Collect();

        Assert.DoesNotContain(closed, reference => reference.IsAlive);
        fixture.Time.Advance(new WatchHubOptions().ProgressInterval * 1.2);
        Assert.Single(fixture.Run(sink));
    }

    [Fact]
    public void Progress_requests_are_dropped_only_while_a_watcher_starts_in_the_future()
    {
        using var fixture = new WatchFixture();
        var stream = fixture.Open(out var sink);
        stream.Create(new WatchRequest { Key = "a"u8, WatchId = 1, StartRevision = 2 });
        stream.Create(new WatchRequest { Key = "a"u8, WatchId = 2, StartRevision = 1000 });
        fixture.Run(sink);
        Assert.Empty(Ask());

        stream.Cancel(2);
        fixture.Run(sink);
        Assert.Empty(Ask());

        fixture.Write(("b", "1"));
        Assert.Equal(2, Assert.Single(Ask()).Revision);

        List<SeenResponse> Ask()
        {
            stream.RequestProgress();
            return fixture.Run(sink);
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference WatchAndLeave(WatchFixture fixture)
    {
        var stream = fixture.Open(out var sink);
        stream.Create(new WatchRequest { Key = "a"u8, ProgressNotify = true });
        Assert.Single(fixture.Run(sink));
        stream.Close();
        fixture.Run(sink);
        return new WeakReference(sink);
    }
}
