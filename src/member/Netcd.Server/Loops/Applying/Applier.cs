using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Scheduling;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.SlowRequests;
using Netcd.Server.Loops.Snapshots;
using Netcd.State.Directory.Damage;
using Netcd.State.Machine.Apply;

namespace Netcd.Server.Loops.Applying;

/// <summary>
/// The loop that feeds the state machine, one batch of committed entries at a time. Each batch has one write section,
/// so that its effects and the consistent index are committed together. The raft loop takes its place for light
/// batches: see <see cref="TryApplyHere"/>.
/// </summary>
internal sealed class Applier : ILoop, IApplier
{
    private readonly LoopInbox<ApplierInput> _inbox;

    // Guards the state machine, the effect handler and the fields below.
    private readonly Lock _turn;
    private readonly MemberCore _core;
    private readonly MemberParts _parts;
    private readonly StateMachine _state;
    private readonly EffectHandler _effects;
    private readonly SlowApplyMonitor _watch;
    private readonly SnapshotInstaller _installer;
    private readonly SnapshotRequests _snapshots;
    private readonly Queue<ApplierWork> _work = new();

    // Raft's requests for snapshots, which are answered between batches.
    private readonly Queue<Message> _snapshotRequests = new();
    private List<ApplierInput> _inputs = [];

    // How far the first piece of work is done: the number of applied entries, or the steps of an installation.
    private int _position;

    // Whether damage has ended a batch halfway.
    private bool _isBroken;

    internal Applier(
        MemberCore core,
        MemberParts parts,
        StateMachine state,
        SnapshotInstaller installer,
        EffectHandler effects,
        SlowApplyMonitor watch)
    {
        (_core, _inbox, _turn) = (core, core.Applier, core.ApplierTurn);
        (_parts, _state, _installer, _effects, _watch) = (parts, state, installer, effects, watch);
        _snapshots = new SnapshotRequests(core, parts.Store);
        _inbox.Owner = core.Options.Runtime.NewLoop("apply", this, core.Lifetime.Fail, MemberLimits.ApplierStackBytes);
        effects.ShowTerm(state.AppliedTerm);
        effects.Advance(state.Applied);
    }

    internal ILoopDriver Driver => _inbox.Owner;

    internal string State => _inbox.State;

    internal bool IsDrained => _inbox.IsDrained;

    // While a change of members is with the raft loop, everything after it waits.
    private bool CanWork => _work.Count > 0 && _state.Change is null;

    public void Apply(StorageApply batch) => _inbox.Post(new ApplierInput { Batch = batch });

    public void InstallSnapshot(Snapshot snapshot) => _inbox.Post(new ApplierInput { Snapshot = snapshot });

    public void ConfChangeInForce(ConfState configuration, bool isOvertaken) =>
        _inbox.Post(new ApplierInput { ConfState = configuration, IsOvertaken = isOvertaken });

    /// <summary>Asks for what Raft's MsgSnap stands for: a snapshot for a follower.</summary>
    internal void RequestSnapshot(Message request)
    {
        if (_snapshots.TryAdmit(request))
        {
            _inbox.Post(new ApplierInput { SnapshotRequest = request });
        }
    }

    /// <summary>Refuses further work. The loop ends after the work that it has.</summary>
    internal void Close() => _inbox.Close();

    public NextStep Step()
    {
        // The database is closed next. An installation must not be left halfway.
        if (_core.State.IsClosingDatabase && !_parts.Backend.IsRetired)
        {
            return NextStep.Ended;
        }

        if (!CanWork && !_inbox.TryTakeAll(ref _inputs, out var rest))
        {
            return rest;
        }

        lock (_turn)
        {
            if (_isBroken)
            {
                return NextStep.Ended;
            }

            SortInputs();
            var next = CanWork ? Work(_work.Peek()) : NextStep.Again;
            if (_position == 0)
            {
                SendSnapshots();
            }

            if (!CanWork)
            {
                _effects.Flush();
            }

            CheckIndexes();
            return next;
        }
    }

    /// <summary>
    /// Applies a batch in the raft loop's step, because waking the applier costs more than a few light entries do.
    /// Returns false, with nothing done, if the batch could take long or would have to wait for anything.
    /// </summary>
    public bool TryApplyHere(StorageApply batch)
    {
        _core.CheckRaftLoop();
        var isLight = LightEntries.Are(batch.Entries.Span, _parts.Auth.State.IsEnabled);
        if (!isLight || !_core.Options.Runtime.TriesShortcut() || !_turn.TryEnter())
        {
            return false;
        }

        try
        {
            // Only the raft loop posts entries, so none can get in front of these after the check.
            if (_isBroken || !IsDrained || _work.Count > 0 || _snapshotRequests.Count > 0
                || !TryApplyWithoutWaiting(batch))
            {
                return false;
            }

            FinishBatch(batch);
            CheckIndexes();
            return true;
        }
        catch (Exception failure) when (DamageKeeper.CauseOf(failure) is not null)
        {
            // The raft loop must live on to hand over the lead.
            _isBroken = true;
            _core.Lifetime.Fail(failure);
            return true;
        }
        finally
        {
            _turn.Exit();
        }
    }

    private bool TryApplyWithoutWaiting(StorageApply batch)
    {
        Invariant.Check(_position == 0 && _state.Change is null, $"the raft loop applies inside another batch");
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
                ApplyEntries(batch.Entries.Span);
                return true;
            }
            finally
            {
                _parts.Lessor.EndHold();
            }
        }
    }

    private void SortInputs()
    {
        foreach (ref readonly var input in CollectionsMarshal.AsSpan(_inputs))
        {
            if (input.ConfState is { } configuration)
            {
                Invariant.Check(_work.TryPeek(out var work) && work.Batch is not null, $"no entries are being applied");
                ref readonly var entry = ref work.Batch.Entries.Span[_position++];
                _core.Options.OnApplying?.Invoke(entry);
                _effects.ChangeApplied(_state.FinishChange(entry, configuration, input.IsOvertaken), entry.Term);
            }
            else if (input.SnapshotRequest is { } request)
            {
                _snapshotRequests.Enqueue(request);
            }
            else if (!input.IsReminder)
            {
                _work.Enqueue(new ApplierWork(input.Batch, input.Snapshot));
            }
            else if (_work.Count == 0)
            {
                // Otherwise the end of the work does this.
                _effects.TakeSnapshotIfDue(_state);
            }
        }

        _inputs.Clear();
    }

    private NextStep Work(in ApplierWork work)
    {
        if (work.Snapshot is { } snapshot)
        {
            return Install(snapshot);
        }

        Invariant.Check(work.Batch is not null);
        if (_position < work.Batch.Entries.Length)
        {
            ApplyEntries(work.Batch.Entries.Span);
        }
        else
        {
            _work.Dequeue();
            FinishBatch(work.Batch);
        }

        return NextStep.Again;
    }

    private NextStep Install(Snapshot snapshot)
    {
        switch (_position++)
        {
            case 0:
                Invariant.Check(snapshot.Metadata.Index <= _core.Status.Committed, $"a snapshot is not committed");
                _watch.Installing(isUnderWay: true);
                return NextStep.Disk;
            case 1:
                _state.BeginInstall(snapshot);
                _installer.Swap(snapshot);
                return NextStep.Disk;
            default:
                var old = _installer.Restore(snapshot);
                _state.FinishInstall(snapshot);
                _watch.Installing(isUnderWay: false);
                _work.Dequeue();
                _position = 0;
                _effects.SnapshotInstalled(snapshot, old);
                return NextStep.Again;
        }
    }

    // Ends early at a change of members, which goes to the raft loop. The rest follows when it comes back.
    private void ApplyEntries(ReadOnlySpan<Entry> entries)
    {
        _core.CheckApplier();
        var backend = _parts.Backend;
        var applying = _core.Options.OnApplying;
        using var section = backend.EnterWrite();
        try
        {
            for (var start = _watch.Start(); _position < entries.Length; _position++)
            {
                ref readonly var entry = ref entries[_position];
                if (entry.Type != EntryType.Normal)
                {
                    _core.Raft.Post(RaftInput.ApplyConfChange(_state.BeginChange(entry)));
                    return;
                }

                applying?.Invoke(entry);
                var effects = _state.Apply(entry);
                start = _watch.Applied(start, entry, effects.Request, _effects.EntryApplied(entry, effects));
            }
        }
        catch (Exception problem)
        {
            // Do this before the section ends: afterwards, another thread could commit half an entry.
            backend.Poison(problem);
            throw;
        }
    }

    private void FinishBatch(StorageApply batch)
    {
        Invariant.Check(_position == batch.Entries.Length, $"a batch ends after {_position} of its entries");
        Invariant.Check(_state.Applied == batch.Entries.Span[^1].Index, $"a batch ends at entry {_state.Applied}");
        _position = 0;
        _effects.BatchApplied(batch.Id, _state);
    }

    // Sends the state as applied now, not that of the snapshot that Raft knows: the log continues from there.
    private void SendSnapshots()
    {
        while (_snapshotRequests.Count > 0 && _state.IsWhole)
        {
            _snapshots.Answer(_snapshotRequests.Dequeue(), _state.Describe().ToSnapshot());
        }
    }

    private void CheckIndexes()
    {
        var (shown, applied) = (_core.Waiters.Applied, _state.Applied);
        var (stored, committed) = (_parts.Backend.ConsistentIndex, _core.Status.Committed);
        Invariant.Check(
            shown <= applied && applied <= stored && applied <= committed,
            $"shown {shown}, applied {applied}, stored {stored}, committed {committed}");
    }
}

/// <summary>One piece of the applier's work: entries, or a snapshot that replaces the state.</summary>
internal readonly record struct ApplierWork(StorageApply? Batch, Snapshot? Snapshot);
