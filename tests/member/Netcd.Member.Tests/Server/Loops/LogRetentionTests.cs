using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Persisting;
using Netcd.TestKit.Disk;
using Netcd.Wal;

namespace Netcd.Server.Tests.Loops;

/// <summary>How much of the log a leader keeps for a learner, and for how long. Each entry fills a segment.</summary>
public sealed class LogRetentionTests : IDisposable
{
    private const ulong ReleaseTicks = 300;
    private const int NoSpace = 28;
    private const long MemoryBytes = 16_384;
    private static readonly MemberId Leader = new(1);
    private static readonly MemberId Learner = new(2);

    private readonly SimDisk _disk = new();
    private readonly MemoryLogStorage _storage = new();
    private readonly WriteAheadLog _log;
    private readonly RaftNode _node;
    private LogRetention _retention;
    private LogIndex _released;
    private ulong _ticks;

    public LogRetentionTests()
    {
        var configuration = new ConfState { Voters = [Leader], Learners = [Learner] };
        _storage.ApplySnapshot(new Snapshot(new SnapshotMetadata(new LogIndex(1), new Term(1), configuration), default));
        _storage.SetHardState(new HardState(new Term(1), MemberId.None, new LogIndex(1)));
        _storage.Source = new NoSource();
        _log = WriteAheadLog.Create(
            _disk, "/wal", "m"u8, new WalOptions { SegmentSizeBytes = 4096, ZeroAheadBytes = 0, ZeroNextBytes = 0 });
        _node = new RaftNode(
            new RaftOptions { Id = Leader, Applied = new LogIndex(1) }, _storage, new Prng(1), logger: null);
        _retention = new LogRetention(
            _storage, _log, new RaftLoopOptions(5, 0, MemoryBytes, 2, 70, ReleaseTicks), index => _released = index);
        _node.Campaign();
        Settle();
        Assert.Equal(RaftRole.Leader, _node.Role);
    }

    public void Dispose() => _log.Dispose();

    [Fact]
    public void The_log_after_a_snapshot_is_kept_until_its_receiver_times_out()
    {
        Write(20);
        Assert.InRange(_released.Value, 16UL, 22UL);
        var sent = _node.AppliedIndex;
        _retention.Sending([SnapshotAt(sent)]);
        Write(100);
        Assert.True(_released <= sent);
        Assert.True(_storage.FirstIndex <= sent.Next);
        Assert.InRange(_storage.PayloadBytes, 1, MemoryBytes);

        _retention.SnapshotSent(Learner, SnapshotDelivery.Finished, _ticks);
        Pass(ReleaseTicks - 1);
        Assert.True(_released <= sent);
        Pass(2);
        Assert.True(_released > sent + 90);
        Assert.True(_storage.FirstIndex > sent + 90);
    }

    [Fact]
    public void A_follower_that_was_away_still_finds_entries_on_disk()
    {
        _retention = new LogRetention(
            _storage, _log, new RaftLoopOptions(5, 50, MemoryBytes * 8, 200, 70, ReleaseTicks), index => _released = index);
        Write(100);
        Assert.Equal(_node.AppliedIndex - 55, _storage.FirstIndex.Previous);
        Assert.Equal(_node.AppliedIndex - 55, _released);
        Assert.Equal(5, _storage.Count);
    }

    [Fact]
    public void Much_of_the_log_stays_in_memory_only_while_a_follower_needs_it()
    {
        _retention = new LogRetention(
            _storage, _log, new RaftLoopOptions(5_000, 0, 32 << 20, 200, 70, ReleaseTicks), _ => { });
        Write(16, 256 << 10);
        Assert.Equal(2 << 20, _storage.PayloadBytes);
        Assert.Equal(new LogIndex(2), _storage.FirstIndex);
        _retention.Sending([SnapshotAt(_node.AppliedIndex)]);
        Write(16, 256 << 10);
        Assert.Equal(4 << 20, _storage.PayloadBytes);
    }

    [Fact]
    public void Few_short_entries_stay_in_memory_even_between_ticks()
    {
        _retention = new LogRetention(
            _storage, _log, new RaftLoopOptions(5_000, 0, 32 << 20, 200, 70, ReleaseTicks), _ => { });
        Pass(1);
        Propose(2000);
        Assert.Equal(512, _storage.Count);
        Assert.Equal(new LogIndex(2), _storage.FirstIndex);
    }

    [Fact]
    public void Short_entries_that_cannot_be_read_again_stay_in_memory()
    {
        _retention = new LogRetention(
            _storage, _log, new RaftLoopOptions(5_000, 0, 32 << 20, 200, 70, ReleaseTicks), _ => { });
        _storage.AmbiguousIndex = new LogIndex(1000);
        Propose(2000);
        Assert.Equal(new LogIndex(2), _storage.FirstIndex);
    }

    [Fact]
    public void A_follower_keeps_short_entries_in_case_it_has_to_lead()
    {
        _retention = new LogRetention(
            _storage, _log, new RaftLoopOptions(5_000, 0, 32 << 20, 200, 70, ReleaseTicks), _ => { });
        var (last, term) = (_node.LastIndex, new Term(_node.Term.Value + 1));
        _node.Step(new Message
        {
            Type = MessageType.App, From = new MemberId(3), To = Leader, Term = term, LogTerm = _node.Term, Index = last,
            Entries = Enumerable.Range(1, 2000).Select(i => new Entry(term, last + (ulong)i, EntryType.Normal, new byte[10])).ToArray(),
            Commit = last + 2000,
        });
        Settle();
        Assert.Equal(last + 2000, _node.AppliedIndex);
        Assert.Equal(2001, _storage.Count);
    }

    [Fact]
    public void Entries_leave_memory_as_soon_as_the_follower_has_them()
    {
        _retention = new LogRetention(
            _storage, _log, new RaftLoopOptions(5_000, 0, 32 << 20, 200, 70, ReleaseTicks), _ => { });
        var first = _node.LastIndex;
        Acknowledge(first);
        Pass(1);
        Propose(2000);
        Assert.Equal(first, _storage.UnloadedIndex);

        Acknowledge(first + 1000);
        Propose(1);
        Assert.Equal(first + 1000, _storage.UnloadedIndex);
    }

    [Fact]
    public void A_receiver_that_lacks_more_than_the_limit_is_given_up()
    {
        Write(20);
        var sent = _node.AppliedIndex;
        _retention.Sending([SnapshotAt(sent)]);
        Write(MemberLimits.SegmentsForFollowersMax + 30);
        Assert.InRange(_released.Value, sent.Value + 20, sent.Value + 40);
        Assert.True(_storage.FirstIndex > _released);
    }

    [Fact]
    public void A_full_disk_releases_the_log_that_followers_need()
    {
        Write(20);
        var sent = _node.AppliedIndex;
        _retention.Sending([SnapshotAt(sent)]);
        Write(50);
        Assert.True(_released <= sent);
        _disk.FailCall(SimCall.Allocate, 1, NoSpace);
        while (_log.PrepareStep())
        {
        }

        Assert.True(_log.IsShortOfSpace);
        Pass(1);
        Assert.Equal(_node.AppliedIndex, _released);
    }

    private static Message SnapshotAt(LogIndex index) => new()
    {
        Type = MessageType.Snap,
        To = Learner,
        Snapshot = new Snapshot(new SnapshotMetadata(index, new Term(2), ConfState.Empty), default),
    };

    private void Acknowledge(LogIndex index)
    {
        _node.Step(new Message { Type = MessageType.AppResp, From = Learner, To = Leader, Term = _node.Term, Index = index });
        Settle();
    }

    private void Propose(int entries)
    {
        _node.Propose([.. Enumerable.Repeat<ReadOnlyMemory<byte>>(new byte[10], entries)]);
        Settle();
    }

    private void Write(int entries, int bytes = 4096)
    {
        for (var i = 0; i < entries; i++)
        {
            _node.Propose(new byte[bytes]);
            Settle();
            Pass(1);
        }
    }

    private void Pass(ulong ticks)
    {
        for (var i = 0UL; i < ticks; i++)
        {
            _retention.Tick(_node, _node.AppliedIndex, ++_ticks);
        }
    }

    // Everything is durable and applied at once, and each state has a snapshot.
    private void Settle()
    {
        while (_node.HasReady)
        {
            var ready = _node.TakeReady();
            if (ready.Append is { } append)
            {
                _log.Append(append.HardState ?? default, append.Entries.Span);
                _log.Persist();
                _storage.Append(append.Entries);
                _node.AppendCompleted(append.Id);
            }

            if (ready.Apply is { } apply)
            {
                _node.ApplyCompleted(apply.Id);
                _storage.CreateSnapshot(_node.AppliedIndex, _node.ConfState, default);
                _retention.Compact(_node, _node.AppliedIndex);
            }
        }
    }

    private sealed class NoSource : IEntrySource
    {
        public void Fetch(EntryRange range)
        {
        }
    }
}
