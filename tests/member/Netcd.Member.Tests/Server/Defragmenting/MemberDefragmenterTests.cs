using Netcd.Scheduling;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine.Requests;
using Netcd.Store.Storage;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Defragmenting;

public sealed class MemberDefragmenterTests
{
    // The clock stands still, so the member makes no check of its own.
    [Fact]
    public async Task A_leader_lets_one_check_pass_so_that_its_followers_can_apply_the_compaction()
    {
        var rule = new DefragmentRule { FreeBytes = 8 << 20, Interval = TimeSpan.FromHours(1) };
        using var one = new TestMember(new SimDisk(), options => options with { AutoDefragment = rule });
        await FillAndCompactAsync(one);

        await one.Member.Defragmenter.CheckAsync().WaitAsync(TestTimeout.Limit);
        Assert.Equal(DefragmentState.Waiting, one.Member.Defragmenter.State);
        Assert.InRange(one.Member.Store.Backend.SizeBytes, 13 << 20, long.MaxValue);

        await one.Member.Defragmenter.CheckAsync().WaitAsync(TestTimeout.Limit);
        Assert.InRange(one.Member.Store.Backend.SizeBytes, 1, 4 << 20);
    }

    [Fact]
    public async Task The_rule_pauses_between_the_steps_that_free_its_old_file()
    {
        var disk = new SimDisk { ReportsOrphans = true };
        var runtime = new RecordingRuntime();
        var freeing = runtime.Steps.Where(step => step.Job is ReplacedDatabase).Select(step => step.Next);
        var rule = new DefragmentRule { FreeBytes = 8 << 20, Interval = TimeSpan.FromSeconds(2) };
        using var one = new TestMember(disk, options => options with { AutoDefragment = rule, Runtime = runtime });
        await FillAndCompactAsync(one);
        await one.PassUntilAsync(TimeSpan.FromMilliseconds(100), freeing.Any, () => Task.Delay(5));
        await Eventually.EqualAsync(0, () => disk.UnfreedBytes("/data/member/snap"));
        Assert.InRange(freeing.Where(step => step.Kind == NextStepKind.Pause).Sum(step => step.Time.TotalSeconds), 1, double.MaxValue);
        Assert.DoesNotContain(NextStep.Disk, freeing);
    }

    private static async Task FillAndCompactAsync(TestMember one)
    {
        await one.Member.Ready.WaitAsync(TimeSpan.FromMinutes(1));
        for (var i = 0; i < 13; i++)
        {
            await one.PutAsync("k", new string('v', 1 << 20));
        }

        one.Member.Store.Backend.Commit();
        await one.AskAsync(InternalRequestKind.Compaction, Messages.Compact(14));
    }
}
