using System.Text.Json;
using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>Reads a member's report on itself (docs/reference/states.md).</summary>
internal static class ReportProbe
{
    // A member dials a peer again within a second, and the header Date has whole seconds.
    private static readonly TimeSpan ErrorAgeMax = TimeSpan.FromSeconds(2);

    /// <summary>Returns null if the port has none.</summary>
    public static async Task<MemberReport?> RunAsync(WebLine web, CancellationToken deadline) =>
        await web.GetAsync("/state", deadline) is ({ Status: 200 } page, _)
            ? Read(page.Body, page.Headers.Date ?? page.Received)
            : null;

    /// <param name="body">The report.</param>
    /// <param name="now">The member's time.</param>
    internal static MemberReport? Read(string body, DateTimeOffset now)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            var root = json.RootElement;
            return root.GetProperty("version").GetInt32() != 1 ? null : new(Text(root, "state"), Text(root, "reason"))
            {
                MemberId = Text(root, "member"),
                ClusterId = Text(root, "cluster"),
                HasLeader = Text(root, "leader").Length > 0,
                FreeBytes = !root.TryGetProperty("freeBytes", out var disks) ? null : disks.EnumerateObject()
                    .Min(static one => one.Value.ValueKind == JsonValueKind.Null ? (long?)null : one.Value.GetInt64()),
                PeerErrors = !root.TryGetProperty("peers", out var peers) ? [] :
                [
                    .. peers.EnumerateArray().Where(peer => Fails(peer, now))
                        .Select(static peer => new MemberError(Text(peer, "lastError"), Text(peer, "member"))),
                ],
            };
        }
        catch (Exception problem) when (
            problem is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    // A peer keeps its last error when it is back. It also counts as active if only it can open connections.
    private static bool Fails(JsonElement peer, DateTimeOffset now) => Text(peer, "lastError").Length > 0
        && (!peer.GetProperty("active").GetBoolean()
            || now - peer.GetProperty("lastErrorAt").GetDateTimeOffset() <= ErrorAgeMax);

    private static string Text(JsonElement parent, string name) =>
        Failures.Make(FailureKind.Other, (parent.TryGetProperty(name, out var field) ? field.GetString() : "") ?? "")
            .Text;
}
