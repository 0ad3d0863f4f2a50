using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Loops;
using Netcd.Server.Peers;
using Netcd.Server.Waiting;
using Netcd.TestKit;
using Netcd.TestKit.Disk;
using Netcd.Wal;

namespace Netcd.Server.Tests.Loops;

public sealed class RaftLoopTests : IRaftLoopHost, IDisposable
{
    private readonly WriteAheadLog _log = WriteAheadLog.Create(new SimDisk(), "/wal", "m"u8);
    private readonly List<long> _logBytesAtFlush = [];

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task An_answered_read_does_not_wait_for_the_write_of_the_same_batch()
    {
        var configuration = new ConfState { Voters = [new MemberId(1)] };
        var storage = new MemoryLogStorage();
        storage.ApplySnapshot(new Snapshot(new SnapshotMetadata(new LogIndex(5), new Term(1), configuration), default));
        storage.SetHardState(new HardState(new Term(1), MemberId.None, new LogIndex(5)));
        var options = new RaftOptions { Id = new MemberId(1), Applied = new LogIndex(5) };
        var node = new RaftNode(options, storage, new Prng(1), logger: null);
        var applied = new AppliedWaiters();
        applied.Advance(new LogIndex(1000), []);
        var pending = new PendingTable(10, 1000);
        var ids = new RequestIds(new MemberId(1), DateTimeOffset.UnixEpoch);
        var metrics = new MemberMetrics();
        var reads = new LinearizableReads(ids, applied, 5, 70, metrics, new ManualTime());
        var loopOptions = new RaftLoopOptions(10, 0, 1000, 4, 70, 300);
        var retention = new LogRetention(storage, _log, loopOptions, _ => { });
        var status = new MemberStatus();
        var writer = new LogWriter(
            _log, status, _ => { }, outbox: null, () => { }, new ManualTime(), metrics.LogSyncSeconds);
        var loop = new RaftLoop(
            node, storage, retention, loopOptions, status, pending, reads, new PeerIntake(), null, writer, this);
        var read = new ReplyWaiter();
        loop.Post(RaftInput.Proposal(7, new byte[] { 1 }));
        loop.PostRead(read);
        loop.Close();

        loop.Run();

        Assert.Equal(Refusal.None, (await read.Result).Refusal);
        Assert.InRange(_logBytesAtFlush[0], 0, _log.Offset - 1);
    }

    void IRaftLoopHost.Apply(StorageApply batch)
    {
    }

    void IRaftLoopHost.InstallSnapshot(Snapshot snapshot)
    {
    }

    void IRaftLoopHost.ConfChangeInForce(ConfState configuration, bool isOvertaken)
    {
    }

    void IRaftLoopHost.LeaderChanged(MemberId before, MemberId leader, bool isLeader, Term term)
    {
    }

    void IRaftLoopHost.Ticked(ulong ticks)
    {
    }

    void IRaftLoopHost.FlushAnswers() => _logBytesAtFlush.Add(_log.Offset);
}
