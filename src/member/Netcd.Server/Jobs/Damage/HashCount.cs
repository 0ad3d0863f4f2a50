namespace Netcd.Server.Jobs.Damage;

/// <summary>Counts the voters' answers in a <see cref="HashComparison"/>. Not thread safe.</summary>
/// <param name="own">This member's hash.</param>
/// <param name="voters">The number of voters.</param>
/// <param name="isVoter">Whether this member is one.</param>
/// <param name="peers">The other voters that answer, and are not in quarantine.</param>
internal sealed class HashCount(
    uint own, int voters, bool isVoter, List<(ClusterMember Member, bool IsConfirmed)> peers)
{
    private readonly Dictionary<uint, int> _against = [];
    private int _agreeing = isVoter ? 1 : 0;
    private bool _hasConfirmedAgreed;
    private bool _hasConfirmedDiffered;

    internal int Quorum => (voters / 2) + 1;

    internal bool HasMajority => _agreeing >= Quorum;

    internal bool IsOutvoted => _against.Values.Any(count => count >= Quorum);

    /// <summary>Whether another attempt may well have another result.</summary>
    internal bool IsOpen { get; private set; }

    /// <summary>Whether a member with confirmed data has another hash, and none has this one.</summary>
    internal bool IsDisputed => _hasConfirmedDiffered && !_hasConfirmedAgreed;

    /// <summary>
    /// A majority must agree, and with it a member whose data is confirmed. Two unconfirmed copies do only if no voter
    /// has a confirmed one, and a voter that does not answer may have.
    /// </summary>
    internal bool MayConfirm => HasMajority && (_hasConfirmedAgreed
        || (_agreeing >= 2 && peers.Count == voters - (isVoter ? 1 : 0)
            && !peers.Exists(static peer => peer.IsConfirmed)));

    /// <param name="answer">A peer's.</param>
    /// <param name="isConfirmed">Whether its data is confirmed.</param>
    /// <param name="mayOutvote">Whether another hash counts against this member.</param>
    internal void Add(PeerHashes.Answer answer, bool isConfirmed, bool mayOutvote)
    {
        IsOpen |= answer.MayComeLater || (answer.Hash is { } other && other != own);
        if (answer.Hash == own)
        {
            _agreeing++;
            _hasConfirmedAgreed |= isConfirmed;
        }
        else if (answer.Hash is { } hash && mayOutvote)
        {
            _against[hash] = _against.GetValueOrDefault(hash) + 1;
            _hasConfirmedDiffered |= isConfirmed;
        }
    }
}
