using Netcd.Base;
using Netcd.State.Machine.Requests;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Apply;

/// <summary>Checks which requests are refused at apply time because of raised alarms or missing permissions.</summary>
public sealed class ApplyChecksTests
{
    private const string Database = TestMember.DataDirectory + "/member/snap/db";

    // Steps: +N and +C raise NOSPACE and CORRUPT, -N and -C disarm them; a digit is the member, 1 if there is none.
    [Theory]
    [InlineData("3.5.0", 3_005_030, "",             "")]
    [InlineData("3.5.0", 3_005_030, "+N",           "put grant")]
    [InlineData("3.5.0", 3_005_030, "+C",           "put delete nested grant compact")]
    [InlineData("3.5.0", 3_005_030, "+C +N",        "put grant")]
    [InlineData("3.5.0", 3_005_030, "+N +C",        "put delete nested grant compact")]
    [InlineData("3.5.0", 3_005_030, "+N +C -C",     "")]
    [InlineData("3.5.0", 3_005_030, "+N +C -N",     "")]
    [InlineData("3.5.0", 3_005_030, "+N +N2 -N",    "put grant")]
    [InlineData("3.5.0", 3_005_030, "+N +C +N2",    "put delete nested grant compact")]
    [InlineData("3.5.0", 3_005_030, "+N -N",        "")]
    [InlineData("3.5.0", 3_005_030, "+N +C -C +C2", "put delete nested grant compact")]
    [InlineData("3.5.0", 3_005_033, "+C +N",        "put nested grant")]
    [InlineData("3.5.0", 0,         "+N",           "put nested grant")]
    [InlineData("3.5.0", 0,         "+C +N",        "put delete nested grant compact")]
    [InlineData("3.5.0", 0,         "+N +C -C",     "put nested grant")]
    [InlineData("3.6.0", 3_005_030, "+N",           "put nested grant")]
    [InlineData("3.6.0", 3_005_030, "+N +C -N",     "put delete nested grant compact")]
    [InlineData("3.6.0", 3_006_013, "+N",           "put grant")]
    [InlineData("3.5.0", 3_006_013, "+N +C -C",     "put grant")]
    public async Task Alarms_refuse_the_same_requests_as_on_the_oldest_etcd_member(
        string version, uint oldestEtcd, string steps, string refused)
    {
        var disk = new SimDisk();
        using (var one = await StartAsync(disk, version))
        {
            await AnnounceAsync(one, oldestEtcd);
            await one.PutAsync("k", "v");
            await RunAsync(one, steps);
        }

        // A restart changes nothing.
        using var again = await StartAsync(disk, version);
        Assert.Equal(refused, await RefusedAsync(again));
    }

    [Theory]
    [InlineData("3.5.0", 3_005_030, "",         true)]
    [InlineData("3.5.0", 3_005_030, "+N",       false)]
    [InlineData("3.5.0", 3_005_030, "+N -N",    true)]
    [InlineData("3.5.0", 3_005_030, "+C +N",    false)]
    [InlineData("3.5.0", 3_005_030, "+C +N -N", true)]
    [InlineData("3.5.0", 3_005_036, "+N",       true)]
    [InlineData("3.5.0", 0,         "+N",       true)]
    [InlineData("3.6.0", 3_005_030, "+N",       true)]
    public async Task Permissions_are_checked_unless_the_oldest_etcd_member_does_not(
        string version, uint oldestEtcd, string steps, bool isChecked)
    {
        var disk = new SimDisk();
        using (var one = await StartAsync(disk, version))
        {
            await AnnounceAsync(one, oldestEtcd);
            await EnableAuthAsync(one);
            await RunAsync(one, steps);
        }

        using var again = await StartAsync(disk, version);
        var expected = isChecked ? Refusal.UserEmpty : Refusal.None;
        Assert.Equal(expected, (await again.AskAsync(InternalRequestKind.DeleteRange, Messages.Of((1, "k")))).Refusal);
        Assert.Equal(expected, (await again.AskAsync(InternalRequestKind.AuthRoleAdd, Messages.Of((1, "r")))).Refusal);
    }

    [Fact]
    public async Task All_checks_are_made_again_when_the_last_old_etcd_member_is_gone()
    {
        using var one = await StartAsync(new SimDisk(), "3.5.0");
        await AnnounceAsync(one, 3_005_030);
        await one.PutAsync("k", "v");
        await RunAsync(one, "+C +N");
        Assert.True(one.Member.MustJudge);
        await AnnounceAsync(one, 0);
        Assert.False(one.Member.MustJudge);
        Assert.Equal("put delete nested grant compact", await RefusedAsync(one));
    }

    [Fact]
    public async Task All_checks_are_made_again_after_another_program_has_used_the_database()
    {
        var disk = new SimDisk();
        using (var one = await StartAsync(disk, "3.5.0"))
        {
            await AnnounceAsync(one, 3_005_030);
            await EnableAuthAsync(one);
            await RunAsync(one, "+C +N");
        }

        using (var backend = Backend.Open(disk, Database, new BackendOptions(), failure => throw failure))
        {
            // The other program moves the consistent index and leaves the key as it was.
            Assert.NotNull(MetaBucket.ReadRemainingChecks(backend, out _));
            using (backend.EnterWrite())
            {
                MetaBucket.WriteRemainingChecks(backend, 0, new LogIndex(backend.ConsistentIndex.Value - 1));
            }
        }

        using var again = await StartAsync(disk, "3.5.0");
        Assert.False(again.Member.MustJudge);
        Assert.Null(MetaBucket.ReadRemainingChecks(again.Member.Store.Backend, out var isLeft));
        Assert.False(isLeft);
    }

    private static async Task<TestMember> StartAsync(SimDisk disk, string version)
    {
        var one = await TestMember.StartAsync(disk, options => options with { MaxClusterVersion = version });
        await one.PassUntilAsync(TimeSpan.FromSeconds(1), () => one.Member.ClusterVersion == version);
        return one;
    }

    private static async Task AnnounceAsync(TestMember one, uint oldestEtcd)
    {
        var waiter = new ReplyWaiter();
        var id = one.Member.NextRequestId();
        one.Member.Propose(id, InternalRequestEncoder.EncodeOldestEtcd(id, oldestEtcd, []), waiter);
        await waiter.Result;
    }

    private static async Task RunAsync(TestMember one, string steps)
    {
        foreach (var step in steps.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var member = step.Length > 2 ? step[2] - '0' : 1;
            var request = Messages.Of((1, step[0] == '+' ? 1 : 2), (2, member), (3, step[1] == 'N' ? 1 : 2));
            Assert.Equal(Refusal.None, (await one.AskAsync(InternalRequestKind.Alarm, request)).Refusal);
        }
    }

    private static async Task<string> RefusedAsync(TestMember one)
    {
        var nested = Messages.Of((2, Messages.Operation(2, Messages.Put("n", "v"))));
        (string Name, InternalRequestKind Kind, byte[] Request)[] requests =
        [
            ("put", InternalRequestKind.Put, Messages.Put("a", "v")),
            ("delete", InternalRequestKind.DeleteRange, Messages.Of((1, "k"))),
            ("nested", InternalRequestKind.Txn, Messages.Of((2, Messages.Operation(4, nested)))),
            ("grant", InternalRequestKind.LeaseGrant, Messages.LeaseGrant(7, 60)),
            ("compact", InternalRequestKind.Compaction, Messages.Compact(2)),
        ];
        var refused = new List<string>();
        foreach (var (name, kind, request) in requests)
        {
            if ((await one.AskAsync(kind, request)).Refusal != Refusal.None)
            {
                refused.Add(name);
            }
        }

        return string.Join(' ', refused);
    }

    private static async Task EnableAuthAsync(TestMember one)
    {
        var withoutPassword = Messages.Of((1, 1));
        (InternalRequestKind Kind, byte[] Request)[] requests =
        [
            (InternalRequestKind.AuthUserAdd, Messages.Of((1, "root"), (3, withoutPassword))),
            (InternalRequestKind.AuthUserGrantRole, Messages.Of((1, "root"), (2, "root"))),
            (InternalRequestKind.AuthEnable, []),
        ];
        foreach (var (kind, request) in requests)
        {
            Assert.Equal(Refusal.None, (await one.AskAsync(kind, request)).Refusal);
        }
    }
}
