using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Apply;
using Netcd.Server.Boot;
using Netcd.Server.Membership;
using Netcd.Server.Peers;
using Netcd.Server.Snapshots;
using Netcd.Server.Waiting;

namespace Netcd.Server.Loops;

/// <summary>
/// Applies committed entries, one batch at a time. Each batch has one write section, so that its effects and the
/// consistent index are committed together. Afterwards it notifies readers, watchers and proposers, and then the raft
/// loop. Runs on a thread of its own, except for the batches that <see cref="TryApplyHere"/> takes.
/// </summary>
internal sealed class Applier
{
    private readonly LoopInbox<ApplierInput> _inbox = new();

    // Held by the thread that acts as the applier. It guards all state that is described as the applier's.
    private readonly Lock _turn = new();
    private readonly MemberParts _parts;
    private readonly EntryApplier _entries;
    private readonly IReadOnlySet<LogIndex> _refusedChanges;
    private readonly PendingTable _pending;
    private readonly AppliedWaiters _waiters;
    private readonly ApplierEvents _events;
    private readonly Member _member;
    private readonly SlowApplyMonitor _watch;
    private readonly SnapshotInstaller _installer;
    private readonly Queue<ApplierWork> _work = new();

    // Raft's requests for snapshots, which are created between batches.
    private readonly Queue<Message> _snapshotRequests = new();
    private readonly List<IReadWaiter> _ready = [];
    private List<ApplierInput> _inputs = [];

    // Position in the first batch of the queue, and the conf change that the raft loop is putting into force.
    private int _position;
    private ConfChangeRequest? _confChange;

    private LogIndex _applied;
    private Term _appliedTerm;

    // A leader's snapshot has overtaken the entries being applied: the configuration is already the snapshot's, but the
    // members are not. Until the snapshot is installed, no other one can be created from this mixed state.
    private bool _isOvertaken;

    internal Applier(
        BootResult boot,
        PendingTable pending,
        AppliedWaiters waiters,
        SnapshotInstaller installer,
        Member member,
        SlowApplyMonitor watch)
    {
        _watch = watch;
        _parts = boot.Parts;
        _refusedChanges = boot.RefusedChanges;
        _pending = pending;
        _waiters = waiters;
        _installer = installer;
        _member = member;
        _events = new ApplierEvents(member, watch, Post);
        _entries = new EntryApplier(_parts, pending, _events, member, watch);
        _applied = boot.Snapshot.Metadata.Index;
        _appliedTerm = boot.Snapshot.Metadata.Term;
        _parts.Cluster.Configuration = boot.Snapshot.Metadata.ConfState;
        _waiters.Advance(_applied, _ready);
    }

    internal (bool IsIdle, long Posts) Activity => _inbox.Activity;

    internal string State => _inbox.State;

    internal void Post(StorageApply batch) => _inbox.Post(new ApplierInput { Batch = batch });

    internal void Post(Snapshot snapshot) => _inbox.Post(new ApplierInput { Snapshot = snapshot });

    internal void Post(ConfState confState, bool isOvertaken) =>
        _inbox.Post(new ApplierInput { ConfState = confState, IsOvertaken = isOvertaken });

    /// <summary>Asks for what raft's MsgSnap stands for; <see cref="Member.SendSnapshot"/> gets it.</summary>
    internal void Post(Message snapshotRequest) =>
        _inbox.Post(new ApplierInput { SnapshotRequest = snapshotRequest });

    /// <summary>Calls <paramref name="answer"/> on the applier's thread, followed by a flush.</summary>
    internal void Post(Action answer) => _inbox.Post(new ApplierInput { Answer = answer });

    /// <summary>Runs the thread until the inbox is closed.</summary>
    internal void Run()
    {
        while (_inbox.TakeAll(ref _inputs))
        {
            lock (_turn)
            {
                Handle();
            }
        }
    }

    /// <summary>
    /// Applies a batch on the raft loop's thread, because waking the applier costs more than a few light entries do.
    /// Returns false, with nothing done, if the batch could take long or would have to wait for anything.
    /// </summary>
    internal bool TryApplyHere(StorageApply batch)
    {
        if (!LightEntries.Are(batch.Entries.Span) || !_turn.TryEnter())
        {
            return false;
        }

        try
        {
            // Only the raft loop posts entries, so none can get in front of these after the check.
            if (!_inbox.IsDrained || _work.Count > 0 || _snapshotRequests.Count > 0 || !TryApplyWithoutWaiting(batch))
            {
                return false;
            }

            FinishBatch(batch.Id);
            return true;
        }
        finally
        {
            _turn.Exit();
        }
    }

    internal void Close() => _inbox.Close();

    private bool TryApplyWithoutWaiting(StorageApply batch)
    {
        if (!_parts.Backend.TryEnterWrite(out var section))
        {
            return false;
        }

        using (section)
        {
            if (!_parts.Lessor.TryHold())
            {
                return false;
            }

            try
            {
                Invariant.Check(ApplyEntries(batch.Entries.Span));
                return true;
            }
            finally
            {
                _parts.Lessor.EndHold();
            }
        }
    }

    private void Handle()
    {
        foreach (ref readonly var input in CollectionsMarshal.AsSpan(_inputs))
        {
            if (input.Batch is not null || input.Snapshot is not null)
            {
                _work.Enqueue(new ApplierWork(input.Batch, input.Snapshot));
            }
            else if (input.ConfState is { } confState)
            {
                _isOvertaken |= input.IsOvertaken;
                FinishConfChange(confState);
            }
            else if (input.SnapshotRequest is { } request)
            {
                _snapshotRequests.Enqueue(request);
            }
            else if (input.Answer is { } answer)
            {
                answer();
                _events.Answered();
            }
        }

        _inputs.Clear();
        while (_confChange is null && _work.TryPeek(out var next))
        {
            Work(next);
        }

        SendSnapshots();
        Flush();
    }

    private void Work(in ApplierWork next)
    {
        if (next.Snapshot is { } snapshot)
        {
            _work.Dequeue();
            Install(snapshot);
        }
        else if (next.Batch is { } batch && ApplyEntries(batch.Entries.Span))
        {
            _work.Dequeue();
            FinishBatch(batch.Id);
            SendSnapshots();
        }
    }

    private void Install(Snapshot snapshot)
    {
        var metadata = snapshot.Metadata;
        Invariant.Check(metadata.Index > _applied, $"snapshot {metadata.Index} after applied {_applied}");
        if (V2Tree.HoldsUserKeys(snapshot.Data, $"snapshot {metadata.Index}"))
        {
            _member.V2KeyDropped("/");
        }

        _watch.Installing(isUnderWay: true);
        var old = _installer.Install(snapshot);
        _watch.Installing(isUnderWay: false);
        _applied = metadata.Index;
        _appliedTerm = metadata.Term;
        _parts.Cluster.Configuration = metadata.ConfState;
        _isOvertaken = false;
        _events.MembershipChanged();
        AdvanceWaiters();
        _member.SnapshotInstalled(metadata, old);
    }

    // Send the state as applied now, not that of the snapshot that raft knows: the log continues from there.
    private void SendSnapshots()
    {
        var backend = _parts.Backend;
        if (_isOvertaken || _confChange is not null || _snapshotRequests.Count == 0
            || _applied != backend.ConsistentIndex)
        {
            return;
        }

        var metadata = new SnapshotMetadata(_applied, _appliedTerm, _parts.Cluster.Configuration);
        var data = _events.SnapshotData(_parts.Cluster.View);
        while (_snapshotRequests.TryDequeue(out var request))
        {
            var database = _parts.Store.OpenImage(mayEnd: false);
            Invariant.Check(
                database.ConsistentIndex == _applied, $"snapshot of {database.ConsistentIndex}, applied {_applied}");
            _member.SendSnapshot(
                new OutgoingSnapshot(request with { Snapshot = new Snapshot(metadata, data) }, database));
        }
    }

    // False if a conf change was passed to the raft loop. The rest of the batch follows when it comes back.
    private bool ApplyEntries(ReadOnlySpan<Entry> entries)
    {
        using var section = _parts.Backend.EnterWrite();
        try
        {
            var start = _watch.Start();
            while (_position < entries.Length)
            {
                ref readonly var entry = ref entries[_position];
                Invariant.Check(entry.Index == _applied.Next, $"entry {entry.Index} after applied {_applied}");
                _member.Options.OnApplying?.Invoke(entry);
                if (entry.Type != EntryType.Normal)
                {
                    BeginConfChange(entry);
                    return false;
                }

                _entries.Apply(entry);
                start = _watch.Applied(start, entry, _entries.LastKind, _entries.Last);
                Advance(entry);
            }
        }
        catch (Exception problem)
        {
            // Do this before the section ends: afterwards, another thread could commit half an entry.
            _parts.Backend.Poison(problem);
            throw;
        }

        return true;
    }

    private void Advance(in Entry entry)
    {
        _position++;
        _applied = entry.Index;
        _appliedTerm = entry.Term;
    }

    private void BeginConfChange(in Entry entry)
    {
        var change = MembershipChange.Read(entry);
        var isFresh = !_parts.Cluster.Includes(entry.Index);
        var refusal = isFresh ? _parts.Cluster.Validate(change, _member.Options.LearnersMax)
            : _refusedChanges.Contains(entry.Index) ? Refusal.MemberNotFound : Refusal.None;
        _confChange = new ConfChangeRequest(change, refusal, entry.Index, isFresh);
        _member.ApplyConfChange(_confChange);
    }

    private void FinishConfChange(ConfState confState)
    {
        Invariant.Check(_confChange is not null, $"no conf change is in progress");
        var request = _confChange;
        _confChange = null;
        Invariant.Check(_work.Peek().Batch is not null, $"no entries are being applied");
        var entry = _work.Peek().Batch!.Entries.Span[_position]; // Checked above.
        using (_parts.Backend.EnterWrite())
        {
            if (request.Refusal == Refusal.None)
            {
                if (request.IsFresh)
                {
                    var before = _parts.Cluster.TryFind(request.Change.Id, out var found) ? found : null;
                    _parts.Cluster.Apply(request.Change);
                    _watch.ClusterLog?.MemberChanged(request.Change, before);
                    _parts.Backend.SetConfState(confState);
                }

                // After the members, so that a change is never checked against members older than its basis.
                _parts.Cluster.Configuration = confState;
            }

            if (entry.Index > _parts.Backend.ConsistentIndex)
            {
                _entries.Complete(entry);
            }
        }

        Advance(entry);
        _events.MembershipChanged();
        _member.ConfChangeApplied(request);
        if (!_pending.TryTake(request.Change.Change.Id, out var waiting))
        {
            return;
        }

        if (ChangeBasis.IsOutdatedNotice(request.Change.Change))
        {
            ChangeWaiter.Outdated(waiting.Waiter);
        }
        else
        {
            waiting.Waiter.Applied(
                request.Refusal == Refusal.None
                    ? ApplyAnswer.Done(0, [])
                    : ApplyAnswer.Refused(request.Refusal));
        }

        _events.Answered();
    }

    private void FinishBatch(ulong id)
    {
        _position = 0;

        // In this order: the store shows the writes, then reads may rely on them, then watchers and proposers hear.
        AdvanceWaiters();
        _member.Watchers.NotifyHere(_parts.Store.CurrentRevision);
        Flush();
        _member.BatchApplied(id, SourceIfDue());
    }

    private void AdvanceWaiters()
    {
        _waiters.Advance(_applied, _ready);
        foreach (var waiter in _ready)
        {
            waiter.Ready();
            _events.Answered();
        }

        _ready.Clear();
    }

    private void Flush()
    {
        if (_events.TakeAnswered())
        {
            _member.FlushAnswers();
        }
    }

    // While the log is replayed, the backend is ahead of it, and its membership is not that of the applied entry.
    private SnapshotSource? SourceIfDue()
    {
        if (_isOvertaken || _applied < _parts.Backend.ConsistentIndex || !_member.IsSnapshotDue(_applied))
        {
            return null;
        }

        var cluster = _parts.Cluster;
        return new SnapshotSource(_applied, _appliedTerm, cluster.Configuration, _events.SnapshotData(cluster.View));
    }
}
