using Netcd.Base;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;
using Netcd.State.Machine.Apply;

namespace Netcd.Server.Jobs.Upkeep;

/// <summary>
/// Publishes the member's name and client URLs once after each start, and repeats that until it is applied. The member
/// is ready after that, once the cluster has a version. If the cluster turns out to have members of etcd 3.4, it
/// publishes again in the form that they need.
/// </summary>
/// <param name="core">The member's shared state.</param>
/// <param name="intake">Takes the proposal.</param>
/// <param name="upkeep">The loop that owns this object.</param>
/// <param name="published">Called once.</param>
internal sealed class Publisher(MemberCore core, RequestIntake intake, ChoreLoop upkeep, Action published)
{
    private readonly PublicationMonitor _monitor =
        new(core.Id, core.Options.RequestTimeout, core.Options.Time, core.Options.Log);
    private int _pending;
    private bool _isV2Pending;
    private bool _hasV2;

    internal bool IsPublished { get; private set; }

    // The version of a restored backup says nothing about the programs that run on it.
    private EntryForm Form => MembershipRequests.FormFor(
        core.Cluster.IsVersionRestored ? string.Empty : core.Cluster.Version, core.NeedsEtcd34);

    private bool LacksV2 => Form == EntryForm.WithV2 && !_hasV2;

    internal void Publish()
    {
        upkeep.CheckOwner();
        if (!IsPublished)
        {
            _monitor.Look();
        }

        var isDue = LacksV2 ? !_isV2Pending : !IsPublished && _pending == 0;
        if (isDue)
        {
            Propose();
        }
    }

    /// <summary>The cluster version may have changed.</summary>
    internal void PublishForEtcd34()
    {
        if (LacksV2)
        {
            Publish();
        }
    }

    /// <summary>
    /// Entries that a snapshot covers are not applied here, so the member would wait for its timeout if the publication
    /// was among them. It must not serve yet either: it may have fallen far behind again while the snapshot came.
    /// </summary>
    internal void SnapshotInstalled()
    {
        if (!IsPublished && core.Cluster.TryFind(core.Id, out var self) && self.Name == core.Options.Name
            && self.ClientUrls.SequenceEqual(core.Options.AdvertiseClientUrls))
        {
            Propose();
        }
    }

    private void Propose()
    {
        if (core.Status.Leader.IsNone)
        {
            return;
        }

        var (id, form) = (core.Ids.Next(), Form);
        _pending++;
        _isV2Pending |= form == EntryForm.WithV2;
        intake.Propose(
            id,
            MembershipRequests.Publication(id, core.Self, form),
            new CallbackWaiter(refusal => upkeep.Post(() => Ended(form, refusal))));
    }

    private void Ended(EntryForm form, Refusal refusal)
    {
        _pending--;
        _isV2Pending &= form != EntryForm.WithV2;
        if (refusal != Refusal.None)
        {
            return;
        }

        _hasV2 |= form == EntryForm.WithV2;
        if (LacksV2)
        {
            Publish();
        }
        else
        {
            Published();
        }
    }

    private void Published()
    {
        upkeep.CheckOwner();
        if (IsPublished)
        {
            return;
        }

        IsPublished = true;
        core.Log(
            RaftLogLevel.Information, "published local member to cluster through raft", ("local-member-id", core.Id));
        published();
    }
}
