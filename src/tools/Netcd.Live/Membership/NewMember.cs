namespace Netcd.Live.Membership;

/// <summary>A member that is to join. It is recognized by its peer URLs, because it has no ID yet.</summary>
/// <param name="Name">The value of its <c>--name</c>.</param>
/// <param name="PeerUrls">Its peer URLs.</param>
/// <param name="StaysLearner">Whether it is not to be promoted.</param>
public sealed record NewMember(string Name, IReadOnlyList<string> PeerUrls, bool StaysLearner = false)
{
    /// <summary>Whether a text can be a name in <c>--initial-cluster</c>, which etcd reads as a URL's query.</summary>
    public static bool IsName(string text) =>
        text.Length > 0 && !text.Any(static c => char.IsControl(c) || c is ',' or '=' or '&' or ';' or '%' or '+');

    public override string ToString() => $"{Name} ({string.Join(',', PeerUrls)})";
}
