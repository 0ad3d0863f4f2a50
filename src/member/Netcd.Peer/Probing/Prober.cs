using System.Globalization;
using System.Text.Json;
using Netcd.Peer.Connections;

namespace Netcd.Peer.Probing;

/// <summary>
/// Probes one peer every few seconds (rafthttp's prober). This measures round trips for the metrics, and warns if the
/// clocks differ. No decision depends on it. Probes do not overlap.
/// </summary>
internal sealed class Prober(PeerLink peer, PeerContext context)
{
    private int _isProbing;
    private bool _isHealthy = true;

    /// <summary>Probes the peer, unless the previous probe is still running.</summary>
    public void Probe()
    {
        if (Interlocked.Exchange(ref _isProbing, 1) == 0)
        {
            _ = ProbeAsync();
        }
    }

    /// <summary>Returns the difference between the peer's clock and ours; null if the answer is malformed.</summary>
    internal static TimeSpan? ClockDifference(byte[] answer, DateTimeOffset sent, TimeSpan roundTrip)
    {
        try
        {
            using var document = JsonDocument.Parse(answer);
            return document.RootElement.GetProperty("OK").GetBoolean()
                && DateTimeOffset.TryParse(
                    document.RootElement.GetProperty("Now").GetString(), CultureInfo.InvariantCulture,
                    DateTimeStyles.AssumeUniversal, out var now)
                ? now - sent - (roundTrip / 2)
                : null;
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException
            or KeyNotFoundException)
        {
            return null;
        }
    }

    private async Task ProbeAsync()
    {
        try
        {
            if (peer.Urls.Pick() is { } url)
            {
                await ProbeAsync(url);
            }
        }
        finally
        {
            Volatile.Write(ref _isProbing, 0);
        }
    }

    private async Task ProbeAsync(PeerUrl url)
    {
        var sent = context.Time.GetUtcNow();
        var started = context.Time.GetTimestamp();
        string problem;
        try
        {
            using var limit = new CancellationTokenSource(PeerLimits.ReadTimeout, context.Time);
            using var request = PeerHttp.Request(HttpMethod.Get, url, "/raft/probing");
            using var response = await context.Http.SendAsync(request, limit.Token);
            var body = await PeerHttp.ReadBodyAsync(response.Content, PeerLimits.ErrorBytesMax, limit.Token);
            var roundTrip = context.Time.GetElapsedTime(started);
            if (body is not null && ClockDifference(body, sent, roundTrip) is { } difference)
            {
                _isHealthy = true;
                context.Metrics.RoundTrip(peer.Name).Observe(roundTrip.TotalSeconds);
                if (difference.Duration() > PeerLimits.ClockDifferenceMax)
                {
                    PeerLog.ClockDrift(context.Logger, peer.Id, difference, roundTrip);
                }

                return;
            }

            problem = $"unexpected answer, status {(int)response.StatusCode}";
        }
        catch (Exception error)
        {
            problem = error.Message;
        }

        // Warn once each time the peer becomes unhealthy.
        if (_isHealthy)
        {
            _isHealthy = false;
            PeerLog.Unhealthy(context.Logger, peer.Id, problem);
        }
    }
}
