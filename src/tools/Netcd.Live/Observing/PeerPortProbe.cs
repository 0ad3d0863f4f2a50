using System.Globalization;
using System.Text.Json;
using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>Asks a peer port for its members and its time. Both requests only read.</summary>
internal static class PeerPortProbe
{
    public static async Task<PeerPortObservation> RunAsync(string url, Examination examination)
    {
        // The peers' CA may be another than the clients'. Nothing secret is sent, so the server need not be trusted.
        using var web = new WebLine(url, examination, trustsAll: true);
        var deadline = examination.Clock.LastRound;
        var (page, failure) = await web.GetAsync("/members", deadline);
        var seen = new PeerPortObservation { Url = url, Failure = failure, Certificate = web.Certificate };
        if (page is null or { Status: 400 } && failure?.Kind is null or FailureKind.Other or FailureKind.NotEtcd
            && !examination.UsesTls(url) && await PortIdentity.TryOtherSchemeAsync(url, examination) is { } mismatch)
        {
            return seen with { Failure = mismatch };
        }

        if (page is null)
        {
            return seen;
        }

        if (page is not { Status: 200, ClusterId.Length: > 0 } || MembersIn(page.Body) is not { } members)
        {
            seen.Failure = new ProbeFailure(FailureKind.Other, $"HTTP status {page.Status}, no members");
            return seen;
        }

        (seen.ClusterId, seen.Members) = (page.ClusterId, members);
        if (await web.GetAsync("/raft/probing", deadline) is ({ } probe, _)
            && DateTimeOffset.TryParse(probe.Field("Now"), CultureInfo.InvariantCulture, out var now))
        {
            seen.Clock = probe.OffsetOf(now, staleSeconds: 0);
        }

        return seen;
    }

    private static List<ListedMember>? MembersIn(string body)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            return
            [
                .. json.RootElement.EnumerateArray().Select(static member => new ListedMember(
                    StatusReader.Hex(member.GetProperty("id").GetUInt64()),
                    member.TryGetProperty("name", out var name) ? name.GetString() ?? "" : "",
                    Urls(member, "peerURLs"),
                    Urls(member, "clientURLs"),
                    member.TryGetProperty("isLearner", out var isLearner) && isLearner.GetBoolean())),
            ];
        }
        catch (Exception problem) when (
            problem is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    private static string[] Urls(JsonElement member, string field) =>
        member.TryGetProperty(field, out var urls) && urls.ValueKind == JsonValueKind.Array
            ? [.. urls.EnumerateArray().Select(static url => EndpointText.WithoutCredentials(url.GetString() ?? ""))]
            : [];
}
