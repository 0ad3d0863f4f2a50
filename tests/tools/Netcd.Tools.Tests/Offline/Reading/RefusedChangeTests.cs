using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Offline.Backups;
using Netcd.Offline.Recovering;
using Netcd.Offline.Tests.Support;
using Netcd.Raft.ConfChanges;
using Netcd.State.Machine;
using Netcd.State.Machine.Membership;
using Netcd.Wal;

namespace Netcd.Offline.Tests.Reading;

/// <summary>A tool that applies a log must arrive at the same members as the member itself.</summary>
public sealed class RefusedChangeTests
{
    [Fact]
    public async Task A_refused_learner_that_the_leader_has_promoted_is_a_member()
    {
        using var files = new OfflineFixture();
        var options = new RestoreOptions
        {
            BackupPath = files.KubeRegistry(),
            DataDirectory = files.Path("data"),
            InitialCluster = "default=http://localhost:2380,b=http://127.0.0.2:2380",
        };
        await new BackupRestore(files.Tools, options).RunAsync(CancellationToken.None);
        var wal = $"{options.DataDirectory}/member/wal";
        using (var log = WriteAheadLog.Open(RealDisk.Instance, wal, WriteAheadLog.ValidSnapshots(RealDisk.Instance, wal)[^1], out _))
        {
            Entry[] entries =
            [
                Change(3, ConfChangeType.AddLearnerNode, 7, Learner(7)),
                Change(4, ConfChangeType.AddLearnerNode, 8, Learner(8)),
                Change(5, ConfChangeType.AddNode, 8, MemberJson.WritePromotion(new MemberId(8))),
            ];
            log.Append(new HardState(new Term(2), MemberId.None, entries[^1].Index), entries);
            log.Persist();
        }

        var recovery = new MemberRecovery(files.Tools, options.DataDirectory, null);
        var (predicted, applied) = (recovery.Read().Log, recovery.Try().Others);

        Assert.Contains(applied, static one => one is { Id: "8", IsLearner: false, PeerUrls: ["http://127.0.0.8:2380"] });
        Assert.Equal(predicted.Members.Select(static one => one.Id).Except([predicted.MemberId]), applied.Select(static one => one.Id));
    }

    private static byte[] Learner(ulong id) =>
        MemberJson.Write(new ClusterMember(new MemberId(id), "", [$"http://127.0.0.{id}:2380"], [], IsLearner: true));

    private static Entry Change(ulong index, ConfChangeType type, ulong id, byte[] context) => new(
        new Term(2),
        new LogIndex(index),
        EntryType.ConfChange,
        ConfChangeCodec.Encode(new ConfChange { Type = type, MemberId = new MemberId(id), Context = context }));
}
