using System.Globalization;
using Netcd.Base;
using Netcd.Raft;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Requests;
using Netcd.Server.Versions;

namespace Netcd.Server.Membership;

/// <summary>
/// Logs changes of the cluster: members, alarms and versions. Operators search for these lines, so the messages and
/// fields are etcd's. Upstream: server/etcdserver/api/membership/cluster.go, server/etcdserver/apply.go.
/// </summary>
internal sealed class ClusterLog(ulong clusterId, MemberId localId, IMemberLog log)
{
    private readonly KeyValuePair<string, object?> _cluster =
        new("cluster-id", clusterId.ToString("x", CultureInfo.InvariantCulture));

    private readonly KeyValuePair<string, object?> _local = new("local-member-id", localId);

    private long _deniedTransactions;

    /// <summary>Clients can cause any number of these, so the lines get rarer.</summary>
    internal void TransactionDenied(LogIndex index)
    {
        if (long.IsPow2(++_deniedTransactions))
        {
            Write(
                RaftLogLevel.Warning,
                "denied a transaction that etcd before 3.5.30 and 3.6.11 may carry out; if a member ran such a "
                + "release, compare the members with 'etcdctl endpoint hashkv --cluster'",
                new("entry-index", index.Value),
                new("count", _deniedTransactions));
        }
    }

    internal void AlarmChanged(Alarm alarm, bool isRaised) => log.Log(
        RaftLogLevel.Warning,
        isRaised ? "alarm raised" : "alarm disarmed",
        new("alarm", alarm.Type == AlarmType.NoSpace ? "NOSPACE" : "CORRUPT"),
        new("from", alarm.Member));

    /// <summary>Logs a change of members that was carried out.</summary>
    /// <param name="change">The change.</param>
    /// <param name="before">The member before the change; null if it did not exist.</param>
    internal void MemberChanged(in MembershipChange change, ClusterMember? before)
    {
        switch (change.Type)
        {
            case ConfChangeType.RemoveNode when before is null:
                Write(
                    RaftLogLevel.Warning,
                    "skipped removing already removed member",
                    Field("removed-remote-peer-id", change.Id));
                break;
            case ConfChangeType.RemoveNode:
                Write(
                    RaftLogLevel.Information,
                    "removed member",
                    new("removed-remote-peer-id", change.Id),
                    new("removed-remote-peer-urls", before.PeerUrls),
                    new("removed-remote-peer-is-learner", before.IsLearner));
                break;
            case ConfChangeType.UpdateNode:
                Write(
                    RaftLogLevel.Information,
                    "updated member",
                    new("updated-remote-peer-id", change.Id),
                    new("updated-remote-peer-urls", change.Member.PeerUrls));
                break;
            case var _ when change.IsPromotion:
                Write(RaftLogLevel.Information, "promote member", Field("promoted-member-id", change.Id));
                break;
            default:
                Write(
                    RaftLogLevel.Information,
                    "added member",
                    new("added-peer-id", change.Id),
                    new("added-peer-peer-urls", change.Member.PeerUrls),
                    new("added-peer-is-learner", change.Type == ConfChangeType.AddLearnerNode));
                break;
        }
    }

    internal void CheckVoters(MembershipView view) => VoterCheck.Report(log, view);

    internal void VersionChanged(string previous, string version)
    {
        if (previous.Length == 0)
        {
            Write(
                RaftLogLevel.Information,
                "set initial cluster version",
                Field("cluster-version", Release.Short(version)));
        }
        else
        {
            Write(
                RaftLogLevel.Information,
                "updated cluster version",
                new("from", Release.Short(previous)),
                new("to", Release.Short(version)));
        }
    }

    private static KeyValuePair<string, object?> Field(string name, object value) => new(name, value);

    private void Write(
        RaftLogLevel level, string message, params ReadOnlySpan<KeyValuePair<string, object?>> fields) =>
        log.Log(level, message, [_cluster, _local, .. fields]);
}
