using Netcd.Proto.EtcdServer;

namespace Netcd.Live.Membership;

/// <summary>A row of the member list, with the member's own answer.</summary>
/// <param name="Listed">The row.</param>
/// <param name="Endpoint">Where it has answered; empty if it has not.</param>
/// <param name="Status">Null if it has not answered.</param>
public sealed record PolledMember(Member Listed, string Endpoint, StatusResponse? Status)
{
    public ulong Id => Listed.ID;

    public bool IsVoter => !Listed.IsLearner;

    /// <summary>Whether it answers, and follows a leader.</summary>
    public bool Works => Status is { Leader: not 0 };

    public bool IsLeader => Status?.Leader == Id;

    public bool HasStarted => Listed.Name.Length > 0;

    public bool SharesUrlWith(NewMember other) =>
        Listed.PeerURLs.Select(Plain).Intersect(other.PeerUrls.Select(Plain), StringComparer.Ordinal).Any();

    public bool HasUrlsOf(NewMember other) =>
        Listed.PeerURLs.Select(Plain).ToHashSet(StringComparer.Ordinal).SetEquals(other.PeerUrls.Select(Plain));

    public override string ToString() => HasStarted ? $"{Listed.Name} ({Id:x})" : $"member {Id:x}";

    private static string Plain(string url) => url.Trim().ToLowerInvariant();
}
