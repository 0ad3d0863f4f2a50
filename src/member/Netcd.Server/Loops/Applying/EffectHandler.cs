using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Loops.Leading;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.SlowRequests;
using Netcd.Server.Loops.Snapshots;
using Netcd.Server.Loops.Waiting;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;
using Netcd.Store.Watch;

namespace Netcd.Server.Loops.Applying;

/// <summary>
/// Carries out the effects of the state machine: answers requests, and tells the other parts of the member.
/// </summary>
internal sealed class EffectHandler(
    MemberCore core,
    MvccStore store,
    RequestIntake intake,
    IUpkeep upkeep,
    Housekeeper housekeeper,
    StoreWorker storeWorker,
    WatchHub watchers,
    LeasePrimacy primacy,
    PeerRoster? roster,
    Leaving leaving,
    UnreadableEntries unreadable,
    SlowApplyMonitor watch)
{
    private readonly List<IReadWaiter> _ready = [];
    private bool _hasDroppedV2Key;

    // Whether a waiter was called since the last flush.
    private bool _hasAnswered;

    internal Outcome EntryApplied(in Entry entry, EntryEffects effects)
    {
        ShowTerm(entry.Term);
        if (effects.Kind != EffectKind.None)
        {
            Tell(entry, effects);
        }

        if (effects.Request == InternalRequestKind.V2 || effects.HasInvalidString)
        {
            var isRare = effects.Kind is not (EffectKind.None or EffectKind.V2KeyDropped)
                || effects.Request is InternalRequestKind.AuthUserDelete or InternalRequestKind.AuthRoleDelete;
            unreadable.Applied(entry.Index, isRare);
        }

        if (effects.RequestId is not { } id)
        {
            return default;
        }

        var isAwaited = core.Pending.TryTake(id, out var waiting);
        var physical = isAwaited && effects.Kind == EffectKind.Compaction ? effects.Physical : null;
        var outcome = new Outcome(
            effects.Refusal, effects.Revision, effects.Body.Length, waiting.Started, physical is not null);
        _hasAnswered |= isAwaited;
        if (effects.Keys is { } keys)
        {
            core.Options.RequestObserver?.Applied(new AppliedRequest
            {
                Id = id,
                Kind = effects.Request,
                Data = entry.Data.Span,
                IsCarriedOut = effects.Refusal is Refusal.None or Refusal.DamagedAnswer
                    || effects.Kind == EffectKind.QuotaExceeded,
                Refusal = effects.Refusal,
                Revision = store.CurrentRevision,
                Keys = keys,
            });
        }

        if (effects.Kind == EffectKind.QuotaExceeded)
        {
            intake.RefuseForSpace(waiting.Waiter);
        }
        else if (physical is var (finished, compacted))
        {
            AnswerAfter(finished, waiting, outcome, compacted);
        }
        else if (isAwaited)
        {
            waiting.Waiter.Applied(effects.Refusal == Refusal.None
                ? ApplyAnswer.Done(effects.Revision, effects.Body)
                : ApplyAnswer.Refused(effects.Refusal));
            return outcome;
        }

        // A long answer would otherwise keep pages of the store until the next one.
        effects.Body.Clear();
        return outcome;
    }

    /// <summary>The change is in force in raft, store and membership.</summary>
    internal void ChangeApplied(ConfChangeRequest request, Term term)
    {
        core.CheckApplier();
        ShowTerm(term);
        upkeep.MembersChanged();
        if (request.IsAmbiguous
            || request.Change.Change is { Type: not ConfChangeType.RemoveNode, Context.IsEmpty: true })
        {
            unreadable.Applied(request.Index, isRare: true);
            if (request.IsAmbiguous)
            {
                // A learner that was added earlier may not have started yet.
                unreadable.MemberAdded();
            }
        }

        if (request.Refusal == Refusal.None)
        {
            FollowChange(request);
        }

        if (!core.Pending.TryTake(request.Change.Change.Id, out var waiting))
        {
            return;
        }

        _hasAnswered = true;
        if (ChangeBasis.IsOutdatedNotice(request.Change.Change))
        {
            ChangeWaiter.Outdated(waiting.Waiter);
        }
        else
        {
            waiting.Waiter.Applied(
                request.Refusal == Refusal.None ? ApplyAnswer.Done(0, []) : ApplyAnswer.Refused(request.Refusal));
        }
    }

    /// <summary>The store shows the batch. Now reads may rely on it, then watchers, proposers and Raft hear.</summary>
    internal void BatchApplied(ulong id, StateMachine state)
    {
        core.CheckApplier();
        var applied = state.Applied;
        Advance(applied);
        watchers.NotifyHere(store.CurrentRevision);
        Flush();
        var source = TakeSnapshotIfDue(state);

        // Usually the raft loop does not wait for this, so it is not woken. But it may be holding entries back until
        // these are applied, it may have to campaign afterwards, or proposals may be waiting for them.
        var status = core.Status;
        if (core.Raft.PostQuietly(RaftInput.Applied(id, source))
            && (status.Committed > applied || status.Leader.IsNone || status.HasWaitingProposals))
        {
            core.Raft.Wake();
        }
    }

    /// <summary>Call it between two batches. Returns null if none is due.</summary>
    internal SnapshotSource? TakeSnapshotIfDue(StateMachine state)
    {
        var source = state.IsWhole && housekeeper.Snapshots.IsDue(state.Applied) ? state.Describe() : null;
        if (source is not null && housekeeper.Snapshots.Made(source))
        {
            housekeeper.SettleStorageVersionAfterSave();
        }

        return source;
    }

    /// <summary>Another database has replaced the old one. Readers of the old one finish with it.</summary>
    internal void SnapshotInstalled(Snapshot snapshot, Backend old)
    {
        core.CheckApplier();
        var index = snapshot.Metadata.Index;
        if (V2Tree.HoldsUserKeys(snapshot.Data, $"snapshot {index}"))
        {
            V2KeyDropped("/");
        }

        Invariant.Check(old.IsRetired && old != store.Backend, $"the old database is in use after snapshot {index}");
        ShowTerm(snapshot.Metadata.Term);
        Advance(index);
        housekeeper.Snapshots.Installed(index);
        watchers.Reset(store.CurrentRevision);
        roster?.Become(core.Cluster.Members);
        storeWorker.Wake();
        core.Log(RaftLogLevel.Information, "applied snapshot", ("snapshot-index", index.Value));
        housekeeper.Loop.Post(old.Dispose);
        upkeep.SnapshotInstalled();
    }

    /// <summary>Shows the applied index to other threads, and lets the reads go on that waited for it.</summary>
    internal void Advance(LogIndex applied)
    {
        core.Waiters.Advance(applied, _ready);
        _hasAnswered |= _ready.Count > 0;
        foreach (var waiter in _ready)
        {
            waiter.Ready();
        }

        _ready.Clear();
    }

    /// <summary>Sets the term for headers. The store must already show an entry of that term.</summary>
    internal void ShowTerm(Term term)
    {
        if (term != core.Status.AppliedTerm)
        {
            Invariant.Check(term > core.Status.AppliedTerm, $"term {term} is applied after {core.Status.AppliedTerm}");
            core.Status.AppliedTerm = term;
            watchers.RaftTerm = term;
        }
    }

    internal void Flush()
    {
        if (_hasAnswered)
        {
            _hasAnswered = false;
            core.FlushAnswers();
        }
    }

    private void Tell(in Entry entry, EntryEffects effects)
    {
        core.CheckApplier();
        switch (effects.Kind)
        {
            case EffectKind.TermStarted:
                core.Raft.Post(RaftInput.TermStarted(entry.Term));
                if (primacy.TryPromote(entry.Term))
                {
                    upkeep.VersionsMayChange();
                }

                break;
            case EffectKind.MemberPublished:
                upkeep.MembersChanged();
                break;
            case EffectKind.VersionRaised:
                upkeep.VersionsMayChange();
                break;
            case EffectKind.VersionLowered:
                // Programs that only know the lower version must not find entries of the higher version in the log.
                unreadable.Applied(entry.Index, isRare: true);
                upkeep.VersionsMayChange();
                break;
            case EffectKind.VersionReplayed:
                unreadable.VersionReplayed(entry.Index, effects.Version);
                break;
            case EffectKind.V2KeyDropped:
                V2KeyDropped(effects.V2Path);
                break;
            case EffectKind.RefusedForDamage:
                unreadable.Applied(entry.Index, isRare: false);
                break;
            case EffectKind.Compaction:
                storeWorker.Wake();
                break;
        }
    }

    private void FollowChange(ConfChangeRequest request)
    {
        var change = request.Change;
        Invariant.Check(change.Type != ConfChangeType.RemoveNode || core.Cluster.IsRemoved(change.Id));
        if (change.Id == core.Id)
        {
            if (change.Type == ConfChangeType.RemoveNode)
            {
                leaving.Begin();
            }
        }
        else if (!request.IsFresh)
        {
            // The transport started with the members that this change led to.
        }
        else if (change.Type == ConfChangeType.RemoveNode)
        {
            roster?.Remove(change.Id);
        }
        else if (core.Cluster.TryFind(change.Id, out var member))
        {
            // A promotion may bring in a learner whose addition was refused here.
            roster?.Set(member);
            if (change.IsAddition)
            {
                unreadable.MemberAdded();
            }
        }
    }

    // The member continues without such keys. It soon saves a snapshot, because a start with a log that writes them is
    // refused.
    private void V2KeyDropped(string path)
    {
        housekeeper.Snapshots.Want();
        if (!_hasDroppedV2Key)
        {
            _hasDroppedV2Key = true;
            core.Log(
                RaftLogLevel.Warning,
                "dropped a version 2 key; this member does not keep the keys of the version 2 API",
                ("path", path));
        }
    }

    private void AnswerAfter(Task finished, PendingRequest waiting, Outcome outcome, long compacted)
    {
        var applied = watch.Start();
        core.Lifetime.Run(async () =>
        {
            // Never on the applier's stack, where a flush would send the answers of the unfinished batch.
            await finished.ConfigureAwait(
                ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext);
            watch.Compacted(waiting.Started, applied, compacted, outcome.Revision);
            waiting.Waiter.Applied(outcome.Refusal == Refusal.None
                ? ApplyAnswer.Done(outcome.Revision, [])
                : ApplyAnswer.Refused(outcome.Refusal));
            core.FlushAnswers();
        });
    }
}
