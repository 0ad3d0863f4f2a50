using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Checking;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Tour;

/// <summary>The tour as data for programs.</summary>
public static class TourDocument
{
    public static JsonObject Of(string store, string prefix, StoreSummary state, TourSummary summary) => new()
    {
        ["store"] = store,
        ["prefix"] = prefix,
        ["revision"] = state.Revision,
        ["databaseBytes"] = state.DatabaseBytes,
        ["resources"] = Resources(summary.Totals),
        ["secondPrefix"] = summary.Second is { } second
            ? new JsonObject { ["prefix"] = second.Prefix, ["resources"] = Resources(second.Totals) }
            : null,
        ["problems"] = new JsonObject(ObjectProblem.Kinds.Select(kind => Member(kind, summary.Check.CountOf(kind)))),
        ["nodes"] = Rows(summary.Nodes, "name", "status", "version", "address"),
        ["namespaces"] = Rows(summary.Namespaces, "name"),
        ["services"] = Rows(summary.Services, "name", "type", "clusterIP", "ports"),
        ["volumes"] = Rows(summary.Volumes, "name", "capacity", "status", "claim"),
        ["pods"] = Counts(summary.PodStates),
        ["images"] = Counts(summary.Images),
        ["nodePorts"] = Range(summary.NodePorts),
        ["serviceIPs"] = Range(summary.ServiceAddresses),
        ["secrets"] = new JsonObject
        {
            ["readable"] = summary.ReadableSecrets,
            ["encrypted"] = summary.EncryptedSecrets,
        },
        ["oldest"] = summary.Oldest is { } oldest
            ? new JsonObject { ["name"] = oldest.Name, ["created"] = Time(oldest.Created) }
            : null,
    };

    public static string? Time(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private static KeyValuePair<string, JsonNode?> Member(string name, JsonNode? value) => new(name, value);

    private static JsonObject Resources(KindTotals totals) => new(totals.All.Select(kind =>
        Member(kind.Name, new JsonObject { ["objects"] = kind.Objects, ["bytes"] = kind.Bytes })));

    private static JsonObject Counts(NameCounts counts) => new(counts.Sorted.Select(one => Member(one.Key, one.Value)));

    private static JsonObject Rows(LineList list, params string[] columns) => new()
    {
        ["count"] = list.Count,
        ["first"] = new JsonArray(
            [.. list.Rows.Select(row => new JsonObject(columns.Zip(row, (name, cell) => Member(name, cell))))]),
    };

    private static JsonObject? Range(AllocatedRange? range) => range is null ? null : new()
    {
        ["range"] = range.Range,
        ["count"] = range.Taken,
        ["first"] = new JsonArray([.. range.First.Select(item => (JsonNode?)item)]),
    };
}
