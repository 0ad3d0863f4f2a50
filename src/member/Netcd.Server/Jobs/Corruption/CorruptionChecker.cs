using Netcd.Base;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.Corruption;

/// <summary>
/// Compares the members' key spaces by hash: before a member serves, periodically while it leads, and after
/// compactions. It determines which members differ in the same way as etcd 3.6, so that Go and netcd leaders raise the
/// same alarms. Upstream: server/etcdserver/corrupt.go.
/// </summary>
/// <remarks>
/// Only one check may run at a time. It does not compare the hash of a revision without keys after a compaction,
/// because by etcd's rule equal members can have two different hashes there. It still compares the revisions, and the
/// next hash with a key.
/// </remarks>
internal sealed class CorruptionChecker(ICorruptionHost host, TimeSpan timeout, IMemberLog? log)
{
    private long _latestRevisionChecked;

    /// <summary>
    /// Before serving, checks whether a peer has different data at this member's revision. If this returns false, the
    /// member must not start. Peers that cannot answer, or were compacted at another revision, prove nothing.
    /// </summary>
    internal async Task<bool> IsSoundAtStartAsync()
    {
        log?.Log(
            RaftLogLevel.Information,
            "starting initial corruption check",
            ("local-member-id", host.Id),
            ("timeout", timeout));
        if (await host.HashAsync(0) is not (StoreStatus.Ok, var own, _) result)
        {
            return false;
        }

        if (result.IsAmbiguous)
        {
            log?.Log(
                RaftLogLevel.Information,
                "skipped initial corruption check; the store has no keys",
                ("local-member-id", host.Id));
            return true;
        }

        var mismatches = 0;
        foreach (var peer in await host.PeerHashesAsync(own.Revision))
        {
            if (!peer.HasHash)
            {
                LogNoHash(own, peer);
            }
            else if (peer.Hash.Hash.Hash != own.Hash)
            {
                var isComparable = peer.Hash.Hash.CompactRevision == own.CompactRevision;
                mismatches += isComparable ? 1 : 0;
                LogDifference(
                    isComparable
                        ? "found different hash values from remote peer"
                        : "found different compact revision values from remote peer",
                    own,
                    peer);
            }
        }

        if (mismatches == 0)
        {
            log?.Log(
                RaftLogLevel.Information,
                "initial corruption checking passed; no corruption",
                ("local-member-id", host.Id));
        }

        return mismatches == 0;
    }

    /// <summary>On the leader: raises CORRUPT for the first member that differs, which may be this one.</summary>
    internal async Task CheckAsync()
    {
        if (await host.HashAsync(0) is not (StoreStatus.Ok, var first, _) { IsAmbiguous: var isAmbiguous })
        {
            return;
        }

        // As in etcd, the stored hash of a compaction at revision 0 hides the newest one, until the member restarts.
        if (first.Revision == 0)
        {
            return;
        }

        var peers = await host.PeerHashesAsync(first.Revision);
        if (await host.ReadIndexAsync() is not Refusal.None and var refusal)
        {
            log?.Log(RaftLogLevel.Warning, "failed to check hash KV", ("error", refusal));
            return;
        }

        if (await host.HashAsync(0) is not (StoreStatus.Ok, var second, var currentRevision) || second.Revision == 0)
        {
            return;
        }

        var corrupt = new List<MemberId>();
        if (!isAmbiguous && second.Hash != first.Hash && second.Revision == first.Revision
            && second.CompactRevision == first.CompactRevision)
        {
            log?.Log(
                RaftLogLevel.Warning,
                "found hash mismatch",
                ("revision-1", first.Revision),
                ("compact-revision-1", first.CompactRevision),
                ("hash-1", first.Hash),
                ("revision-2", second.Revision),
                ("compact-revision-2", second.CompactRevision),
                ("hash-2", second.Hash));
            corrupt.Add(host.Id);
        }

        var answered = 0;
        foreach (var peer in peers)
        {
            if (peer.HasHash)
            {
                answered++;
                Compare(peer, first, second, currentRevision, isAmbiguous, corrupt);
            }
        }

        if (corrupt.Count > 0)
        {
            host.RaiseCorrupt(corrupt[0]);
        }

        log?.Log(RaftLogLevel.Information, "finished peer corruption check", ("number-of-peers-checked", answered));
    }

    /// <summary>
    /// On the leader: compares the hashes that compactions have stored, using the newest one that all members have.
    /// Compactions run at the same revision everywhere, so their hashes must be equal.
    /// </summary>
    internal async Task CheckCompactionsAsync()
    {
        log?.Log(
            RaftLogLevel.Information,
            "starting compact hash check",
            ("local-member-id", host.Id),
            ("timeout", timeout));
        var hashes = host.CompactionHashes.Where(hash => hash.Revision > _latestRevisionChecked)
            .OrderByDescending(hash => hash.Revision)
            .ToArray();
        var tried = 0;
        foreach (var hash in hashes)
        {
            tried++;
            var peers = await host.PeerHashesAsync(hash.Revision);
            if (peers.Count > 0 && IsSettled(hash, peers))
            {
                break;
            }
        }

        log?.Log(RaftLogLevel.Information, "finished compaction hash check", ("number-of-hashes-checked", tried));
    }

    private void Compare(
        in PeerHashReport peer, in KeyValueHash first, in KeyValueHash second, long currentRevision,
        bool isAmbiguous, List<MemberId> corrupt)
    {
        var theirs = peer.Hash.Hash;
        string? problem = null;
        if (peer.Hash.CurrentRevision > currentRevision)
        {
            problem = "revision from follower must be less than or equal to leader's";
        }
        else if (theirs.CompactRevision > second.CompactRevision)
        {
            problem = "compact revision from follower must be less than or equal to leader's";
        }
        else if (!isAmbiguous && theirs.CompactRevision == first.CompactRevision && theirs.Hash != first.Hash)
        {
            problem = "same compact revision then hashes must match";
        }

        if (problem is not null)
        {
            corrupt.Add(peer.Member);
            log?.Log(
                RaftLogLevel.Warning,
                problem,
                ("leader-revision", currentRevision),
                ("leader-compact-revision", second.CompactRevision),
                ("leader-hash", first.Hash),
                ("follower-revision", peer.Hash.CurrentRevision),
                ("follower-compact-revision", theirs.CompactRevision),
                ("follower-hash", theirs.Hash),
                ("follower-peer-id", peer.Member));
        }
    }

    // Whether no other hash need be checked: every member was compared, or an alarm was raised.
    private bool IsSettled(in KeyValueHash own, IReadOnlyList<PeerHashReport> peers)
    {
        var byHash = new Dictionary<uint, List<MemberId>> { [own.Hash] = [host.Id] };
        var compared = 0;
        foreach (var peer in peers)
        {
            if (!peer.HasHash || peer.Hash.Hash.CompactRevision != own.CompactRevision)
            {
                log?.Log(
                    RaftLogLevel.Warning,
                    "Skipped peer's hash",
                    ("number-of-peers", peers.Count),
                    ("leader-id", host.Id),
                    ("peer-id", peer.Member),
                    ("reason", peer.HasHash ? "the peer's CompactRevision doesn't match leader's" : "no response"));
                continue;
            }

            compared++;
            if (!byHash.TryGetValue(peer.Hash.Hash.Hash, out var members))
            {
                byHash.Add(peer.Hash.Hash.Hash, members = []);
            }

            members.Add(peer.Member);
        }

        if (byHash.Count > 1)
        {
            RaiseForMinorities(own, byHash, peers.Count + 1);
            return true;
        }

        if (compared < peers.Count)
        {
            LogCompared(
                RaftLogLevel.Warning,
                "skipped revision in compaction hash check; was not able to check all peers",
                own,
                compared);
            return false;
        }

        LogCompared(RaftLogLevel.Information, "successfully checked hash on whole cluster", own, compared);
        _latestRevisionChecked = Math.Max(_latestRevisionChecked, own.Revision);
        return true;
    }

    // The hash of a quorum is correct, and members that differ from it are corrupt. Without a quorum, nobody can tell.
    private void RaiseForMinorities(in KeyValueHash own, Dictionary<uint, List<MemberId>> byHash, int memberCount)
    {
        var quorum = (memberCount / 2) + 1;
        var majority = byHash.FirstOrDefault(pair => pair.Value.Count >= quorum);
        var hasQuorum = majority.Value is not null;
        if (!hasQuorum)
        {
            host.RaiseCorrupt(MemberId.None);
        }

        foreach (var (hash, members) in byHash)
        {
            if (hasQuorum && hash == majority.Key)
            {
                continue;
            }

            if (hasQuorum)
            {
                members.ForEach(host.RaiseCorrupt);
            }

            log?.Log(
                RaftLogLevel.Error,
                "Detected compaction hash mismatch",
                ("leader-id", host.Id),
                ("leader-revision", own.Revision),
                ("leader-compact-revision", own.CompactRevision),
                ("leader-hash", own.Hash),
                ("peer-hash", hash),
                ("peer-ids", string.Join(',', members)),
                ("quorum-exist", hasQuorum));
        }
    }

    private void LogNoHash(in KeyValueHash own, in PeerHashReport peer)
    {
        var message = peer.Hash.Refusal switch
        {
            Refusal.FutureRevision => "cannot fetch hash from slow remote peer",
            Refusal.Compacted => "cannot fetch hash from remote peer; local member is behind",
            Refusal.ClusterIdMismatch => "cluster ID mismatch",
            _ => "failed hash kv request",
        };
        LogDifference(message, own, peer);
    }

    private void LogDifference(string message, in KeyValueHash own, in PeerHashReport peer) => log?.Log(
        RaftLogLevel.Warning,
        message,
        ("local-member-id", host.Id),
        ("local-member-revision", own.Revision),
        ("local-member-compact-revision", own.CompactRevision),
        ("local-member-hash", own.Hash),
        ("remote-peer-id", peer.Member),
        ("remote-peer-revision", peer.Hash.CurrentRevision),
        ("remote-peer-compact-revision", peer.Hash.Hash.CompactRevision),
        ("remote-peer-hash", peer.Hash.Hash.Hash));

    private void LogCompared(RaftLogLevel level, string message, in KeyValueHash own, int compared) => log?.Log(
        level,
        message,
        ("number-of-peers-checked", compared),
        ("revision", own.Revision),
        ("compactRevision", own.CompactRevision));
}
