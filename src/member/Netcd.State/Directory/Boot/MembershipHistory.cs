using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;
using Netcd.State.Machine.Versions;
using Netcd.Store.Schema;
using Netcd.Wal;

namespace Netcd.State.Directory.Boot;

/// <summary>
/// The membership as of the last entry in the database, from the newest snapshot, the log after it and the decisions
/// that the database records.
/// </summary>
/// <remarks>The database says which changes were made, so they are not decided again (ADR 18).</remarks>
public sealed class MembershipHistory
{
    private readonly HashSet<LogIndex> _ambiguous = [];
    private OldestEtcd _oldest;

    private MembershipHistory(MembershipView start, LogIndex index)
    {
        View = start;
        Index = index;
    }

    public MembershipView View { get; }

    /// <summary>The last entry that the view includes.</summary>
    public LogIndex Index { get; private set; }

    /// <summary>The changes up to that entry which another program may read differently.</summary>
    internal IReadOnlySet<LogIndex> Ambiguous => _ambiguous;

    /// <summary>Where the files contradict each other, and how that was settled.</summary>
    internal IReadOnlyList<string> Findings { get; private set; } = [];

    /// <summary>Whether the snapshot is wrong, and the database confirms all voters.</summary>
    internal bool IsCorrected { get; private set; }

    /// <param name="start">The snapshot.</param>
    /// <param name="log">The log after it.</param>
    /// <param name="database">The database.</param>
    /// <exception cref="CorruptionException">The snapshot or the database has no valid membership.</exception>
    public static MembershipHistory Follow(StartingPoint start, WalContent log, DatabaseOutline database)
    {
        var (stored, last) = (MembershipStore.Read(database), database.ConsistentIndex);
        var history = new MembershipHistory(ViewOf(start.Snapshot, stored, database), start.Snapshot.Metadata.Index);
        var applied = log.Entries.TakeWhile(entry => entry.Index <= last);
        var changes = new DecidedChanges(history.View, stored, applied, log.LastIndexAtSnapshot);
        foreach (var entry in applied)
        {
            if (entry.Type == EntryType.Normal)
            {
                history.FollowNormal(entry.Index > start.MembersIndex ? entry.Data.Span : []);
            }
            else if (MembershipChange.Read(entry) is var change
                && (entry.Index > start.MembersIndex || (change.IsPromotion && !history.View.ListsLearner(change.Id)))
                && changes.Follow(change, entry.Index))
            {
                history._ambiguous.Add(entry.Index);
            }

            history.Index = entry.Index;
        }

        history.Findings = changes.Finish(history.Index == last ? start.ReadEarlierChanges : null);
        history.IsCorrected = history.Findings.Count > 0 && history.View.Configuration.Voters.All(stored.Votes);
        history._oldest = new OldestEtcd(database.OldestEtcd ?? 0);
        return history;
    }

    /// <summary>Judges an entry as the applier is going to, unless the view includes it.</summary>
    public void Predict(in Entry entry, int learnersMax)
    {
        if (entry.Index <= Index)
        {
            return;
        }

        Index = entry.Index;
        if (entry.Type == EntryType.Normal)
        {
            FollowNormal(entry.Data.Span);
        }
        else
        {
            _ = View.Decide(MembershipChange.Read(entry), learnersMax, _oldest);
        }
    }

    private static MembershipView ViewOf(Snapshot snapshot, MembershipView stored, DatabaseOutline database)
    {
        if (snapshot.IsEmpty)
        {
            return new MembershipView();
        }

        var view = V2Tree.Read(snapshot.Data, $"snapshot {snapshot.Metadata.Index}");
        view.Configuration = snapshot.Metadata.ConfState;
        if (view.Version.Length == 0 && DataVersions.OfBackup(stored.Version, database.StorageVersion) is { } version)
        {
            view.Version = version.ToString();
            view.IsVersionRestored = true;
        }

        return view;
    }

    private void FollowNormal(ReadOnlySpan<byte> data)
    {
        try
        {
            if (!data.IsEmpty)
            {
                FollowRequest(data);
            }
        }
        catch (ProtoException)
        {
            // The applier reports malformed entries.
        }
    }

    private void FollowRequest(ReadOnlySpan<byte> message)
    {
        InternalRequestView request;
        try
        {
            request = InternalRequestView.Parse(message);
        }
        catch (ProtoException)
        {
            FollowV2(message);
            return;
        }

        _oldest = request.OldestEtcd is { } release ? new OldestEtcd(release) : _oldest;
        switch (request.Kind)
        {
            case InternalRequestKind.V2:
                FollowV2(request.Message);
                break;
            case InternalRequestKind.ClusterVersionSet:
                View.Version = MembershipRequests.DecodeVersion(request.Message);
                break;
            case InternalRequestKind.ClusterMemberAttributesSet:
                var (id, name, urls) = MembershipRequests.DecodeAttributes(request.Message);
                View.TrySetAttributes(id, name, urls);
                break;
        }
    }

    private void FollowV2(ReadOnlySpan<byte> message)
    {
        var request = V2Request.Parse(message);
        if (request.TryReadAttributes(out var member))
        {
            View.TrySetAttributes(member.Id, member.Name, member.ClientUrls);
        }
        else if (request.SetsVersion)
        {
            View.Version = request.Text;
        }
    }
}
