using System.Globalization;
using Netcd.Base;
using Netcd.Raft.ConfChanges;
using Netcd.State.Machine.Requests;
using Netcd.State.Machine.Versions;

namespace Netcd.State.Machine.Membership;

/// <summary>
/// Logs changes of the cluster: members, alarms and versions. Operators search for these lines, so the messages and
/// fields are etcd's. Upstream: server/etcdserver/api/membership/cluster.go, server/etcdserver/apply.go.
/// </summary>
public sealed class ClusterLog(ulong clusterId, MemberId localId, IMemberLog log)
{
    private readonly (string Key, object? Value) _cluster =
        ("cluster-id", clusterId.ToString("x", CultureInfo.InvariantCulture));

    private readonly (string Key, object? Value) _local = ("local-member-id", localId);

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
                ("entry-index", index.Value),
                ("count", _deniedTransactions));
        }
    }

    internal void AlarmChanged(Alarm alarm, bool isRaised) => log.Log(
        RaftLogLevel.Warning,
        isRaised ? "alarm raised" : "alarm disarmed",
        ("alarm", alarm.Type == AlarmType.NoSpace ? "NOSPACE" : "CORRUPT"),
        ("from", alarm.Member));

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
                    ("removed-remote-peer-id", change.Id));
                break;
            case ConfChangeType.RemoveNode:
                Write(
                    RaftLogLevel.Information,
                    "removed member",
                    ("removed-remote-peer-id", change.Id),
                    ("removed-remote-peer-urls", before.PeerUrls),
                    ("removed-remote-peer-is-learner", before.IsLearner));
                break;
            case ConfChangeType.UpdateNode:
                Write(
                    RaftLogLevel.Information,
                    "updated member",
                    ("updated-remote-peer-id", change.Id),
                    ("updated-remote-peer-urls", change.Member.PeerUrls));
                break;
            case var _ when change.IsPromotion:
                Write(RaftLogLevel.Information, "promote member", ("promoted-member-id", change.Id));
                break;
            default:
                Write(
                    RaftLogLevel.Information,
                    "added member",
                    ("added-peer-id", change.Id),
                    ("added-peer-peer-urls", change.Member.PeerUrls),
                    ("added-peer-is-learner", change.Type == ConfChangeType.AddLearnerNode));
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
                ("cluster-version", Release.Short(version)));
        }
        else
        {
            Write(
                RaftLogLevel.Information,
                "updated cluster version",
                ("from", Release.Short(previous)),
                ("to", Release.Short(version)));
        }
    }

    private void Write(
        RaftLogLevel level, string message, params ReadOnlySpan<(string Key, object? Value)> fields) =>
        log.Log(level, message, [_cluster, _local, .. fields]);
}
