using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.Damage;

/// <summary>Asks peers for hashes that can be compared with a given one. Thread safe.</summary>
internal sealed class PeerHashes(MemberCore core)
{
    // A peer reads its whole database for a hash.
    private const int RequestTimeoutsMax = 20;

    /// <summary>Returns the hash that a peer's compaction has stored.</summary>
    internal async Task<Answer> OfCompactionAsync(ClusterMember peer, KeyValueHash like) =>
        Judge(await AskAsync(peer, like.Revision, isStored: true), like);

    /// <summary>Has a peer hash its keys at the revision of another hash.</summary>
    internal async Task<Answer> AtRevisionAsync(ClusterMember peer, KeyValueHash like)
    {
        // A follower is often a little behind. Refusing a future revision costs it nothing, so ask again.
        var found = await AskAsync(peer, like.Revision, isStored: false);
        for (var ticks = 0; found.Refusal == Refusal.FutureRevision && ticks < core.Options.ElectionTicks; ticks++)
        {
            await Task.Delay(core.Options.TickInterval, core.Options.Time);
            found = await AskAsync(peer, like.Revision, isStored: false);
        }

        var answer = Judge(found, like);

        // After a compaction at this very revision, a member gives the hash from before it, or none. Only a request for
        // the newest revision gets past that.
        if (answer.Hash is null && like.Revision == like.CompactRevision && answer.MayComeLater
            && await AskAsync(peer, revision: 0, isStored: false) is { Refusal: Refusal.None } newest
            && newest.CurrentRevision == like.Revision)
        {
            return Judge(newest, like);
        }

        return answer;
    }

    private static Answer Judge(PeerHash found, KeyValueHash like) =>
        found.Refusal == Refusal.None && found.Hash.CompactRevision == like.CompactRevision
            ? new Answer(found.Hash.Hash, MayComeLater: false)
            : new Answer(null, found.Refusal is Refusal.None or Refusal.FutureRevision or Refusal.Compacted);

    private async Task<PeerHash> AskAsync(ClusterMember peer, long revision, bool isStored)
    {
        var (options, found) = (core.Options, new PeerHash(Refusal.Timeout, MemberId.None, default, 0));
        if (options.PeerClient is not { } client || core.State.IsStopping)
        {
            return found;
        }

        foreach (var url in peer.PeerUrls)
        {
            using var limit = new CancellationTokenSource(RequestTimeoutsMax * options.RequestTimeout, options.Time);
            try
            {
                found = isStored
                    ? await client.StoredHashAsync(url, core.ClusterId, revision, limit.Token)
                    : await client.HashAsync(url, core.ClusterId, revision, limit.Token);
            }
            catch (OperationCanceledException)
            {
                // The next URL may answer.
            }

            if (found.Refusal != Refusal.Timeout)
            {
                break;
            }
        }

        return found;
    }

    /// <param name="Hash">Null if the peer has given none of the same revision and compaction.</param>
    /// <param name="MayComeLater">Whether the peer has answered, but is behind or ahead.</param>
    [StructLayout(LayoutKind.Auto)]
    internal readonly record struct Answer(uint? Hash, bool MayComeLater);
}
