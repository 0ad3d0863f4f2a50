using System.Net.Http.Headers;
using System.Text.Json;
using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>An answer to an HTTP request.</summary>
/// <param name="Status">The status code.</param>
/// <param name="Body">The body, which holds the reason if the status is an error.</param>
/// <param name="Headers">The headers.</param>
/// <param name="Sent">When the request left, by the observer's clock.</param>
/// <param name="Received">When the headers arrived.</param>
internal sealed record WebPage(
    int Status, string Body, HttpResponseHeaders Headers, DateTimeOffset Sent, DateTimeOffset Received)
{
    /// <summary>The cluster's ID, which only a peer port sends; otherwise empty.</summary>
    public string ClusterId => Headers.TryGetValues("X-Etcd-Cluster-ID", out var values) ? values.First() : "";

    /// <summary>Returns how far the server's clock is ahead, if it read this time while it answered.</summary>
    /// <param name="time">The server's time.</param>
    /// <param name="staleSeconds">By how much that time may be rounded down or outdated.</param>
    public ClockOffset OffsetOf(DateTimeOffset time, double staleSeconds) => new(
        Math.Round((time - Received).TotalSeconds, 3), Math.Round((time - Sent).TotalSeconds + staleSeconds, 3));

    /// <summary>Returns a text field of a body that is a JSON object; null if there is none.</summary>
    public string? Field(string name)
    {
        try
        {
            using var json = JsonDocument.Parse(Body);
            return json.RootElement.GetProperty(name).GetString();
        }
        catch (Exception problem) when (problem is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }
}
