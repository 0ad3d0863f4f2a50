using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>Where a member's metrics may be if its client port lacks them. The page says whose it is.</summary>
/// <param name="Given">URLs. One without a host, such as <c>http://:2381</c>, means each member's host.</param>
public sealed record MetricsAddresses(IReadOnlyList<string> Given)
{
    public static MetricsAddresses Usual { get; } = new([]);

    public static bool IsValid(string url) =>
        Uri.TryCreate(WithHost(url, "host"), UriKind.Absolute, out var parsed)
        && parsed is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/" };

    /// <summary>Returns the URLs to try for a client endpoint. k3s, RKE2 and kubeadm use the guessed ports.</summary>
    internal IEnumerable<string> Of(string endpoint, bool usesTls)
    {
        var host = EndpointText.Host(endpoint);
        return Given.Count > 0 ? Given.Select(url => WithHost(url, host))
            : EndpointText.Address(endpoint) == $"{host}:2379"
                ? [$"http://{host}:2381", $"{(usesTls ? "https" : "http")}://{host}:2382"]
            : [];
    }

    private static string WithHost(string url, string host) =>
        url.Replace("://:", $"://{host}:", StringComparison.Ordinal);
}
