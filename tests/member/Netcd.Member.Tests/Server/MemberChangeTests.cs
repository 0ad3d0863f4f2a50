using System.Text;
using Netcd.Base;
using Netcd.Disk;
using Netcd.Server.Loops;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;
using Netcd.TestKit;
using Netcd.TestKit.Disk;
using Netcd.Wal;

namespace Netcd.Server.Tests;

public sealed class MemberChangeTests
{
    private static readonly IReadOnlyList<InitialMember> TwoMembers =
    [
        new("one", ["http://127.0.0.1:2380"]),
        new("two", ["http://127.0.0.1:2381"]),
    ];

    [Fact]
    public async Task Without_a_quorum_requests_wait_and_time_out()
    {
        using var one = new TestMember(new SimDisk(), options => options with { InitialCluster = TwoMembers });
        var put = one.PutAsync("k", "v");
        var read = one.ReadIndexAsync();
        Assert.False(one.Member.TryReadIndexNow());
        await one.PassUntilAsync(
            TimeSpan.FromMilliseconds(100), () => put.IsCompleted && read.IsCompleted, () => Task.Delay(1));

        // Like Go etcd 3.5.30 without a leader: writes end with the error of the deadline, reads with a timeout.
        Assert.Equal(Refusal.DeadlineExceeded, (await put).Refusal);
        Assert.Equal(Refusal.Timeout, (await read).Refusal);
        Assert.False(one.Member.Ready.IsCompleted);
    }

    [Fact]
    public async Task A_member_that_lost_its_cluster_continues_alone_when_forced()
    {
        var disk = new SimDisk();
        using (new TestMember(disk, options => options with { InitialCluster = TwoMembers }))
        {
        }

        using (var one = await TestMember.StartAsync(disk, options => options with { ForceNewCluster = true }))
        {
            Assert.Equal("one", Assert.Single(one.Member.Members).Name);
            Assert.Equal(2, (await one.PutAsync("k", "v")).Revision);
        }

        using var again = await TestMember.StartAsync(disk);
        Assert.Equal("one", Assert.Single(again.Member.Members).Name);
        Assert.Equal("v", again.Get("k"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_only_voter_cannot_be_removed_whatever_the_flags_say(bool hasLearner)
    {
        using var one = await TestMember.StartAsync(
            change: options => options with { StrictReconfigCheck = false });
        if (hasLearner)
        {
            await one.Member.Changes.AddAsync(["http://127.0.0.1:2391"], isLearner: true, default);
        }

        Assert.Equal(
            Refusal.MemberNotEnoughStarted, (await one.Member.Changes.RemoveAsync(one.Member.Id, default)).Refusal);
        await one.PutAsync("k", "v");
        Assert.Equal("v", one.Get("k"));
    }

    [Fact]
    public async Task Attributes_of_an_unknown_member_are_skipped()
    {
        using var one = await TestMember.StartAsync();
        var request = MembershipRequests.EncodeAttributes(new ClusterMember(new MemberId(99), "stranger", [], ["http://127.0.0.1:99"], IsLearner: false));
        var answer = await one.AskAsync(InternalRequestKind.ClusterMemberAttributesSet, request);
        Assert.Equal(Refusal.None, answer.Refusal);
        Assert.Equal("one", Assert.Single(one.Member.Members).Name);
        Assert.Equal(Refusal.None, (await one.PutAsync("k", "v")).Refusal);
    }

    [Fact]
    public async Task A_member_that_is_added_again_in_the_same_second_gets_a_new_id()
    {
        using var one = await TestMember.StartAsync(new SimDisk());
        var ids = new HashSet<MemberId>();
        for (var i = 0; i < 3; i++)
        {
            var added = await one.Member.Changes.AddAsync(["http://127.0.0.1:2391"], isLearner: true, default);
            Assert.Equal(Refusal.None, added.Refusal);
            Assert.True(ids.Add(added.Member!.Id));
            Assert.Equal(Refusal.None, (await one.Member.Changes.RemoveAsync(added.Member.Id, default)).Refusal);
        }
    }

    [Fact]
    public async Task A_learner_is_added_kept_and_removed_and_its_id_is_never_reused()
    {
        var disk = new SimDisk();
        MemberId id;
        using (var one = await TestMember.StartAsync(disk))
        {
            var added = await one.Member.Changes.AddAsync(["http://127.0.0.1:2391"], isLearner: true, default);
            Assert.Equal(Refusal.None, added.Refusal);
            Assert.Equal(2, added.Members.Count);
            Assert.NotNull(added.Member);
            id = added.Member.Id;

            // The id of a new member depends on the second in which it is added.
            one.Time.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(
                Refusal.PeerUrlExists,
                (await one.Member.Changes.AddAsync(["http://127.0.0.1:2391"], isLearner: false, default)).Refusal);
            Assert.Equal(
                Refusal.TooManyLearners,
                (await one.Member.Changes.AddAsync(["http://127.0.0.1:2392"], isLearner: true, default)).Refusal);
            Assert.Equal(
                Refusal.MemberNotFound, (await one.Member.Changes.RemoveAsync(new MemberId(99), default)).Refusal);
            await Eventually.TrueAsync(one.Member.TryReadIndexNow);
        }

        using (var one = await TestMember.StartAsync(disk))
        {
            Assert.Contains(one.Member.Members, member => member.Id == id && member.IsLearner);
            var removed = await one.Member.Changes.RemoveAsync(id, default);
            Assert.Single(removed.Members);
            Assert.Equal(Refusal.MemberNotFound, (await one.Member.Changes.RemoveAsync(id, default)).Refusal);
            var updated = await one.Member.Changes.UpdateAsync(one.Member.Id, ["http://127.0.0.1:2399"], default);
            Assert.Equal("http://127.0.0.1:2399", Assert.Single(updated.Members[0].PeerUrls));
            Assert.Equal(
                Refusal.MemberNotEnoughStarted, (await one.Member.Changes.RemoveAsync(one.Member.Id, default)).Refusal);
        }

        using var last = await TestMember.StartAsync(disk);
        Assert.Equal("http://127.0.0.1:2399", Assert.Single(Assert.Single(last.Member.Members).PeerUrls));
    }

    [Fact]
    public async Task Concurrent_changes_are_made_one_after_the_other()
    {
        using var one = await TestMember.StartAsync();
        for (var round = 0; round < 20; round++)
        {
            var updates = Enumerable.Range(0, 20).Select(i => one.Member.Changes.UpdateAsync(
                one.Member.Id, [$"http://127.0.0.1:{1000 + (round * 20) + i}"], CancellationToken.None));
            var changes = await Task.WhenAll(updates).WaitAsync(TimeSpan.FromMinutes(3));
            Assert.All(changes, update => Assert.Equal(Refusal.None, update.Refusal));
        }
    }

    [Fact]
    public async Task A_log_without_its_first_batch_is_initialized_only_for_the_same_cluster()
    {
        var disk = new SimDisk();
        disk.CreateDirectory("/data/member/snap");
        var id = ClusterIdentity.MemberIdOf(["http://127.0.0.1:2380"], "etcd-cluster");
        var metadata = new WalMetadata(id, ClusterIdentity.ClusterIdOf([id]));
        WriteAheadLog.Create(disk, "/data/member/wal", metadata.Encode()).Dispose();

        // With the flags of another cluster, or of one that already runs, only a leader may fill the log.
        foreach (var change in new Func<MemberOptions, MemberOptions>[]
        {
            options => options with { InitialClusterToken = "another" },
            options => options with { IsNewCluster = false },
        })
        {
            using var waiting = new TestMember(disk, change);
            waiting.Time.Advance(TimeSpan.FromSeconds(10));
            Assert.Equal(id, waiting.Member.Id);
            Assert.Equal(LogIndex.Zero, waiting.Member.CommittedIndex);
            Assert.Empty(waiting.Member.Members);
            Assert.False(waiting.Member.Ready.IsCompleted);
        }

        using var one = await TestMember.StartAsync(disk);
        Assert.Equal(id, one.Member.Id);
    }

    [Fact]
    public async Task Requests_are_refused_while_too_many_committed_entries_wait_to_be_applied()
    {
        using var one = await TestMember.StartAsync();
        using var gate = new ManualResetEventSlim();
        var id = one.Member.NextRequestId();

        // With prev_kv the entry is not light, so its waiter blocks the applier and not the raft loop.
        var request = InternalRequestEncoder.Encode(InternalRequestKind.Put, Messages.Put("k", "v", previous: true), id, [], 0);
        one.Member.Propose(id, request, new BlockingWaiter(gate));
        var puts = new List<Task<MemberReply>>();
        for (var i = 0; i < 1_000_000 && !puts.Exists(put => put.IsCompleted); i++)
        {
            puts.Add(one.PutAsync("k", "v"));
            await Task.Yield();
        }

        Assert.Equal(Refusal.TooManyRequests, (await puts.First(put => put.IsCompleted)).Refusal);
        Assert.InRange(puts.Count, 5_000, 200_000);
        gate.Set();
        await Task.WhenAll(puts);
        Assert.Equal(Refusal.None, (await one.PutAsync("k", "v")).Refusal);
    }

    [Fact]
    public void The_version_2_tree_keeps_the_membership_and_trees_written_by_Go_are_read()
    {
        var view = new MembershipView { Version = "3.5.0" };
        view.Set(new ClusterMember(new MemberId(0xabc), "a<&>\"b", ["http://x:1", "http://y:2"], ["http://c"], false));
        view.Set(new ClusterMember(new MemberId(2), string.Empty, ["http://z:1"], [], IsLearner: true));
        view.AddRemoved(new MemberId(7));
        var json = V2Tree.Write(view);
        Assert.Contains("a\\\\u003c\\\\u0026\\\\u003e", Encoding.UTF8.GetString(json));
        var read = V2Tree.Read(json, "test");
        Assert.Equal("3.5.0", read.Version);
        Assert.Equal(Shown(view), Shown(read));
        Assert.True(read.IsRemoved(new MemberId(7)));

        var directory = Directory.CreateTempSubdirectory("netcd-v2-").FullName;
        try
        {
            Fixtures.Unpack("etcd-3.6.14-datadir.tar.gz", directory);
            var valid = WriteAheadLog.ValidSnapshots(RealDisk.Instance, directory + "/data/member/wal");
            var snapshot = new Wal.Snapshots.SnapshotDirectory(RealDisk.Instance, directory + "/data/member/snap")
                .LoadNewest(valid, []);
            Assert.NotNull(snapshot);
            var go = V2Tree.Read(snapshot.Data, "fixture");
            Assert.Equal("fix1", Assert.Single(go.Members).Name);
            Assert.Equal("3.6.0", go.Version);
            Assert.True(go.IsRemoved(new MemberId(0x9b238b1aba1d1071)));
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private static string Shown(MembershipView view) => string.Join(
        '|',
        view.Members.Select(member => MemberJson.Write(member)).Select(Encoding.UTF8.GetString));

    private sealed class BlockingWaiter(ManualResetEventSlim gate) : IProposalWaiter
    {
        public void Applied(in ApplyAnswer answer) => gate.Wait();

        public void Refused(Refusal refusal) => gate.Wait();
    }
}
