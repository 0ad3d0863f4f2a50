using System.Diagnostics;
using Netcd.Server.Defragmenting;
using Netcd.Server.Requests;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Defragmenting;

public sealed class MemberDefragmenterTests : IDefragmentObserver
{
    private readonly Stopwatch _sinceStart = new();
    private volatile bool _isDone;

    // A slow machine only makes the time longer.
    [Fact]
    public async Task The_rule_pauses_between_the_steps_that_free_its_old_file()
    {
        var disk = new SimDisk { ReportsOrphans = true };
        var rule = new DefragmentRule { FreeBytes = 8 << 20, Interval = TimeSpan.FromSeconds(2) };
        using var one = new TestMember(disk, options => options with { AutoDefragment = rule }, starts: false);
        one.Member.Defragmenter.Observe(this);
        one.Member.Start();
        await one.Member.Ready.WaitAsync(TimeSpan.FromMinutes(1));
        for (var i = 0; i < 13; i++)
        {
            await one.PutAsync("k", new string('v', 1 << 20));
        }

        one.Member.Store.Backend.Commit();
        await one.AskAsync(InternalRequestKind.Compaction, Messages.Compact(14));
        await one.PassUntilAsync(TimeSpan.FromMilliseconds(100), () => _isDone, () => Task.Delay(5));
        await Eventually.TrueAsync(() => disk.UnfreedBytes("/data/member/snap") == 0);
        Assert.InRange(_sinceStart.Elapsed, TimeSpan.FromSeconds(1), TimeSpan.MaxValue);
    }

    void IDefragmentObserver.Started() => _sinceStart.Start();

    void IDefragmentObserver.Ended(TimeSpan? took) => _isDone = took is not null;
}
