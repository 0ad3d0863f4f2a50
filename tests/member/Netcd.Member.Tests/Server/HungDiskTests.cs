using Netcd.State.Machine.Requests;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests;

/// <summary>Requests to a member whose disk hangs time out, and the member continues when the disk does.</summary>
public sealed class HungDiskTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(500);

    [Fact]
    public async Task Requests_at_a_hung_disk_time_out_and_later_ones_succeed()
    {
        using var resumed = new ManualResetEventSlim();
        var log = new LogLines();
        using var member = await TestMember.StartAsync(change: options => options with { Log = log });
        await member.PutAsync("before", "1");
        member.Disk.HangUntil(resumed);
        try
        {
            var written = member.Put("written", "1");
            await WaitForHangingCallAsync(member.Disk);
            var waiting = member.Put("waiting", "1");
            var change = member.Ask(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(1, 60));
            var read = member.ReadIndex();
            var began = member.Time.GetTimestamp();
            await member.PassUntilAsync(Step, () => read.Result.IsCompleted, () => Task.Delay(1));
            var took = member.Time.GetElapsedTime(began);

            Assert.InRange(took, TimeSpan.FromSeconds(7), TimeSpan.FromSeconds(9));
            foreach (var waiter in new[] { written, waiting, change, read })
            {
                Assert.Equal(Refusal.Timeout, (await waiter.Result).Refusal);
            }

            Assert.Equal("1", member.Get("before"));
            Assert.Equal(0, member.Member.ProposalsPending);
        }
        finally
        {
            resumed.Set();
        }

        Assert.Equal(Refusal.None, (await member.PutAsync("after", "1")).Refusal);
        Assert.Equal(Refusal.None, (await member.ReadIndexAsync()).Refusal);
        Assert.Equal("1", member.Get("written"));
        Assert.Null(member.Get("waiting"));
        Assert.EndsWith(" expected-duration=00:00:01", log.Of("slow fdatasync"), StringComparison.Ordinal);
    }

    private static async Task WaitForHangingCallAsync(SimDisk disk)
    {
        await Eventually.TrueAsync(() => disk.HangingCalls > 0);
    }
}
