using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Scheduling;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Applying;
using Netcd.Server.Loops.Consensus;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Persisting;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;
using Netcd.Server.Tests.Peers;
using Netcd.TestKit;
using Netcd.TestKit.Disk;
using Netcd.Wal;

namespace Netcd.Server.Tests.Loops;

public sealed class RaftLoopTests : IApplier, IRaftObserver, IChangeRules, IDisposable
{
    private readonly SimDisk _disk = new();
    private readonly LoopInbox<RaftInput> _inbox = new();
    private readonly SimProcess _process = new(new SimScheduler(new Prng(1)), "member");
    private readonly WriteAheadLog _log;
    private readonly List<long> _logBytesAtFlush = [];

    public RaftLoopTests() => _log = WriteAheadLog.Create(_disk, "/wal", "m"u8);

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData(6, false)]
    [InlineData(7, true)]
    public void A_change_of_members_that_was_overwritten_holds_up_no_commit(ulong overwrittenFrom, bool waits)
    {
        var writes = NewLoop(new ConfState { Voters = [new MemberId(1)] }).Writes;
        static Entry At(ulong term, ulong index, EntryType type) => new(new Term(term), new LogIndex(index), type, default);

        writes.Add(new StorageAppend(1) { MustSync = true, Entries = new[] { At(1, 6, EntryType.ConfChange), At(1, 7, EntryType.ConfChange) } });
        writes.Add(new StorageAppend(2)
        {
            MustSync = true,
            Entries = new[] { At(2, overwrittenFrom, EntryType.Normal) },
            HardState = new HardState(new Term(2), MemberId.None, new LogIndex(6)),
        });

        Assert.Equal(waits, writes.CommitsChange);
    }

    [Fact]
    public async Task An_answered_read_does_not_wait_for_the_write_of_the_same_batch()
    {
        var loop = NewLoop(new ConfState { Voters = [new MemberId(1)] });
        var read = new ReplyWaiter();
        _inbox.Post(RaftInput.Proposal(7, new byte[] { 1 }));
        _inbox.PostPatiently(RaftInput.Read(read));

        RunToEnd(loop);

        Assert.Equal(Refusal.None, (await read.Result).Refusal);
        Assert.InRange(_logBytesAtFlush[0], 0, _log.Offset - 1);
    }

    [Fact]
    public void A_leader_writes_many_long_proposals_in_several_rounds_without_being_woken()
    {
        const int Megabyte = 1 << 20;
        var pending = new PendingTable(100, 100 * Megabyte);
        var loop = NewLoop(new ConfState { Voters = [new MemberId(1)] }, pending: pending);
        for (var id = 1UL; id <= 20; id++)
        {
            Assert.Equal(Refusal.None, pending.TryAdd(id, new PendingRequest(new ReplyWaiter(), 0, Megabyte)));
            _inbox.Post(RaftInput.Proposal(id, new byte[Megabyte]));
        }

        List<long> writes = [];
        for (var before = _log.Offset; loop.Step().Kind != NextStepKind.Idle; before = _log.Offset)
        {
            writes.Add((_log.Offset - before) / Megabyte);
        }

        Assert.Equal([8, 8, 4], writes.Where(megabytes => megabytes > 0));
    }

    [Fact]
    public void A_log_opens_wherever_the_write_after_a_snapshot_of_the_leader_is_torn()
    {
        const int SectorBytes = 512;
        var (self, leader, term) = (new MemberId(1), new MemberId(2), new Term(2));
        var configuration = new ConfState { Voters = [self, leader] };
        var snapshot = new Snapshot(new SnapshotMetadata(new LogIndex(50), term, configuration), default);
        var data = Enumerable.Repeat((byte)1, 600).ToArray();
        var entries = Enumerable.Range(51, 4)
            .Select(i => new Entry(term, new LogIndex((ulong)i), EntryType.Normal, data));
        var head = new Message { Type = MessageType.Snap, From = leader, To = self, Term = term };
        var append = head with { Type = MessageType.App, Index = new LogIndex(50), LogTerm = term };
        var loop = NewLoop(configuration);
        _inbox.Post(RaftInput.OfPeer(head with { Snapshot = snapshot }, 0));
        _inbox.Post(RaftInput.OfPeer(append with { Entries = entries.ToArray(), Commit = new LogIndex(54) }, 0));
        RunToEnd(loop);

        Assert.True(_log.Offset > 4 * SectorBytes);
        var states = new HashSet<HardState>();
        for (var end = SectorBytes; end < _log.Offset; end += SectorBytes)
        {
            var torn = _disk.Kill();
            using (var file = torn.Open("/wal/0000000000000000-0000000000000000.wal", DiskOpenMode.ReadWrite))
            {
                file.Write(end, new byte[_log.Offset - end]);
            }

            var start = WriteAheadLog.ValidSnapshots(torn, "/wal")[^1];
            using var log = WriteAheadLog.Open(torn, "/wal", start, out var content);
            states.Add(content.State);
        }

        Assert.Equal([new HardState(term, MemberId.None, new LogIndex(50))], states);
    }

    [Theory]
    [InlineData(1)] // Only the vote changes.
    [InlineData(2)]
    public void A_vote_is_synced_before_it_is_sent(ulong term)
    {
        var (answer, synced) = AnswerTo(new Message { Type = MessageType.Vote, Term = new Term(term) });

        Assert.Equal((MessageType.VoteResp, false), (answer.Type, answer.Reject));
        Assert.Equal((new Term(term), answer.To), (synced.State.Term, synced.State.Vote));
    }

    [Fact]
    public void An_entry_is_synced_before_it_is_acknowledged()
    {
        Entry[] entries = [new(new Term(1), new LogIndex(6), EntryType.Normal, default)];

        var (answer, synced) = AnswerTo(new Message { Type = MessageType.App, Term = new Term(1), Entries = entries });

        Assert.Equal((MessageType.AppResp, false), (answer.Type, answer.Reject));
        Assert.Equal(answer.Index, Assert.Single(synced.Entries).Index);
    }

    // Also returns the log that a power cut would leave at the moment of the answer.
    private (Message Answer, WalContent Synced) AnswerTo(Message request)
    {
        var (self, peer) = (new MemberId(1), new MemberId(2));
        var configuration = new ConfState { Voters = [self, peer] };
        var start = new WalSnapshot(new LogIndex(5), new Term(1), configuration);
        _log.SaveSnapshot(start);
        _log.Append(new HardState(start.Term, MemberId.None, start.Index), []);
        _log.Sync();
        List<(Message, WalContent)> sent = [];
        var transport = new FakePeerTransport
        {
            Sending = message => sent.Add((message, WriteAheadLog.Read(_disk.CrashKeepNothing(), "/wal", start))),
        };
        var loop = NewLoop(configuration, new PeerOutbox(transport, _ => false, _ => { }));
        request = request with { From = peer, To = self, Index = start.Index, LogTerm = start.Term };
        _inbox.Post(RaftInput.OfPeer(request, 0));
        RunToEnd(loop);
        return Assert.Single(sent);
    }

    private RaftLoop NewLoop(ConfState configuration, PeerOutbox? outbox = null, PendingTable? pending = null)
    {
        var storage = new MemoryLogStorage();
        storage.ApplySnapshot(new Snapshot(new SnapshotMetadata(new LogIndex(5), new Term(1), configuration), default));
        storage.SetHardState(new HardState(new Term(1), MemberId.None, new LogIndex(5)));
        var options = new RaftOptions { Id = new MemberId(1), Applied = new LogIndex(5) };
        var node = new RaftNode(options, storage, new Prng(1), logger: null);
        var applied = new AppliedWaiters();
        applied.Advance(new LogIndex(1000), []);
        pending ??= new PendingTable(10, 1000);
        var ids = new RequestIds(new MemberId(1), DateTimeOffset.UnixEpoch);
        var metrics = new MemberMetrics();
        var reads = new LinearizableReads(ids, applied, 5, 70, metrics, new ManualTime());
        var loopOptions = new RaftLoopOptions(10, 0, 1000, 4, 70, 300);
        var retention = new LogRetention(storage, _log, loopOptions, _ => { });
        var status = new MemberStatus();
        var writer = new LogWriter(
            _log, status, SaveSnapshot, outbox, () => { }, new ManualTime(), metrics.LogSyncSeconds, new(new ManualTime()));
        var links = new RaftLinks(
            _inbox, status, pending, new PeerIntake(), outbox, this, this, this,
            () => _logBytesAtFlush.Add(_log.Offset));
        var writes = new PendingWrites(writer, new LogLoop(writer, _inbox, _process, Fail), new ManualTime());
        var loop = new RaftLoop(node, storage, retention, loopOptions, reads, writes, links);
        _inbox.Owner = _process.NewLoop("raft", loop, Fail);
        return loop;

        static void Fail(Exception failure) => Assert.Fail($"{failure}");
    }

    private void RunToEnd(RaftLoop loop)
    {
        _inbox.Close();
        while (loop.Step() != NextStep.Ended)
        {
            // A closed inbox never lets the loop sleep.
        }

        loop.Writes.Loop.Close();
        while (loop.Writes.Loop.Step() != NextStep.Ended)
        {
            // Nor this one.
        }
    }

    bool IChangeRules.MayAppendUnchecked(ConfChange change) => true;

    IReadOnlyList<string> IChangeRules.PeerUrlsOf(MemberId id) => [];

    private void SaveSnapshot(Snapshot snapshot) => _log.SaveSnapshot(
        new WalSnapshot(snapshot.Metadata.Index, snapshot.Metadata.Term, snapshot.Metadata.ConfState));

    void IApplier.Apply(StorageApply batch)
    {
    }

    void IApplier.InstallSnapshot(Snapshot snapshot)
    {
    }

    void IApplier.ConfChangeInForce(ConfState configuration, bool isOvertaken)
    {
    }

    void IRaftObserver.LeaderChanged(MemberId before, MemberId leader, bool isLeader, Term term)
    {
    }

    void IRaftObserver.Ticked(ulong ticks)
    {
    }

    bool IApplier.TryApplyHere(StorageApply batch) => false;
}
