using Netcd.Raft;
using Netcd.Server.Apply;
using Netcd.Server.Loops;
using Netcd.Server.Proposals;
using Netcd.Server.Shared;
using Netcd.Server.Waiting;

namespace Netcd.Server.Upkeep;

/// <summary>
/// Publishes the member's name and client URLs once after each start, and repeats that until it is applied. The member
/// is ready after that, once the cluster has a version.
/// </summary>
/// <param name="core">The member's shared state.</param>
/// <param name="intake">Takes the proposal.</param>
/// <param name="upkeep">The loop that owns this object.</param>
/// <param name="published">Called once.</param>
internal sealed class Publisher(MemberCore core, RequestIntake intake, ChoreLoop upkeep, Action published)
{
    private readonly PublicationMonitor _monitor =
        new(core.Id, core.Options.RequestTimeout, core.Options.Time, core.Options.Log);
    private bool _isPublishing;

    internal bool IsPublished { get; private set; }

    internal void Publish()
    {
        upkeep.CheckOwner();
        if (IsPublished)
        {
            return;
        }

        _monitor.Look();
        if (_isPublishing || core.Status.Leader.IsNone)
        {
            return;
        }

        _isPublishing = true;
        var self = new ClusterMember(core.Id, core.Options.Name, [], core.Options.AdvertiseClientUrls, false);
        var id = core.Ids.Next();
        var request = MembershipRequests.Publication(id, self, core.ClusterVersion);
        intake.Propose(id, request, new CallbackWaiter(refusal => upkeep.Post(() =>
        {
            _isPublishing = false;
            if (refusal == Refusal.None)
            {
                Published();
            }
        })));
    }

    /// <summary>
    /// Entries that a snapshot covers are not applied here, so nothing else would notice that the publication was among
    /// them. A joining member would then wait for its timeout before it serves.
    /// </summary>
    internal void SnapshotInstalled()
    {
        if (core.Parts.Cluster.TryFind(core.Id, out var self) && self.Name == core.Options.Name
            && self.ClientUrls.SequenceEqual(core.Options.AdvertiseClientUrls))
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
