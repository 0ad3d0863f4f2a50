using Netcd.Server.Loops;
using Netcd.State.Machine.Requests;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Corruption;

public sealed class InitialCheckTests
{
    // For the hash, a key does not count if the last revision has deleted it and created it again.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_without_keys_starts_in_the_middle_of_a_compaction(bool isCreatedAgain)
    {
        var disk = new SimDisk();
        using (var one = await TestMember.StartAsync(disk))
        {
            await one.PutAsync("k", "v");
            var delete = Messages.Operation(3, Messages.Of((1, "k")));
            await one.AskAsync(
                InternalRequestKind.Txn,
                isCreatedAgain ? Messages.Of((2, delete), (2, Messages.Operation(2, Messages.Put("k", "v")))) : Messages.Of((2, delete)));
            Assert.Equal(isCreatedAgain ? 1 : 0, one.Member.Store.KeyCount);
        }

        var path = TestMember.DataDirectory + "/member/snap/db";
        using (var backend = Backend.Open(disk, path, new BackendOptions(), failure => throw failure))
        using (backend.EnterWrite())
        {
            MetaBucket.WriteScheduledCompact(backend, 3);
        }

        using var again = new TestMember(
            disk, options => options with { Corruption = new CorruptionOptions { ChecksAtStart = true } }, starts: false);
        Assert.True(again.Member.Store.IsCompacting);
        Assert.True(await Task.Run(again.Member.IsSoundAtStartAsync).WaitAsync(TimeSpan.FromMinutes(1)));
    }
}
