using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.Damage;

/// <summary>
/// Decides whether a peer's database may replace a damaged one, by the hashes of the other members. Unconfirmed data
/// never counts against confirmed data (ADR 25).
/// </summary>
internal sealed class RepairWitnesses(MemberCore core, PeerPrograms programs)
{
    private const int AttemptsMax = 10;

    private readonly PeerHashes _hashes = new(core);

    /// <summary>Whether the witnesses accept a database with this hash.</summary>
    internal static bool Accept(uint hash, (uint? Hash, bool IsConfirmed)[] opinions) =>
        opinions.Contains((hash, true))
        || (opinions.Contains((hash, false))
            && !Array.Exists(opinions, static opinion => opinion is { Hash: not null, IsConfirmed: true }));

    /// <summary>Asks for hashes like one of the source's. A null stands for no answer.</summary>
    /// <param name="source">The member that sends its database.</param>
    /// <param name="peers">The sound members, with the source.</param>
    /// <param name="like">The revisions of that database.</param>
    internal Task<(uint? Hash, bool IsConfirmed)[]> AskAsync(
        ClusterMember source, List<(ClusterMember Member, bool IsConfirmed)> peers, KeyValueHash like)
    {
        var isConfirmed = peers.Contains((source, true));
        var witnesses = peers.FindAll(peer => peer.Member != source && (peer.IsConfirmed || !isConfirmed));
        return witnesses.Count > 0
            ? Task.WhenAll(witnesses.Select(async peer => (await HashAsync(peer.Member, like), peer.IsConfirmed)))
            : Task.WhenAll(OwnOpinionAsync(source, like));
    }

    private async Task<uint?> HashAsync(ClusterMember peer, KeyValueHash like)
    {
        var answer = await _hashes.AtRevisionAsync(peer, like);
        for (var attempts = 1; answer.MayComeLater && attempts < AttemptsMax; attempts++)
        {
            await Task.Delay(attempts * core.Options.TickInterval, core.Options.Time);
            answer = await _hashes.AtRevisionAsync(peer, like);
        }

        return answer.Hash;
    }

    // Without a witness, the source's own hash shows that the file has arrived unchanged. A snapshot may have replaced
    // its confirmed data meanwhile, so it is asked for its standing again.
    private async Task<(uint? Hash, bool IsConfirmed)> OwnOpinionAsync(ClusterMember source, KeyValueHash like) =>
        await HashAsync(source, like) is { } hash && await programs.StandingAsync(source) is { IsConfirmed: true }
            ? (hash, true)
            : default;
}
