using System.Text.Json.Nodes;
using Netcd.Doctor.Observed;
using Netcd.Live.Clients;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>The clients of all members, as <c>clients</c> lists them.</summary>
internal static class ClientAnswers
{
    private const int RowsMax = 50;

    private static readonly TimeSpan Sample = TimeSpan.FromSeconds(2);

    public static Task ListAsync(Question question, ClusterSource source)
    {
        var sort = question.Text("sort") is { Length: > 0 } text ? text : "requests";
        if (!ClientQuery.Orders.TryGetValue(sort, out var order))
        {
            throw RefusalException.Invalid($"sort must be one of {string.Join(", ", ClientQuery.Orders.Keys)}");
        }

        // Pages that are open together share a sample, because a member runs only a few at once.
        var query = new ClientQuery(Sample, RowsMax, order);
        return source.Answers.SendAsync(
            question,
            Sample / 2,
            async () => (
                Json(query, await ClientSurvey.RunAsync(
                    source.Options, asksAll: true, query, source.Timeout, question.Cancellation)),
                source.Command(new ShellLine($"clients --cluster --sort={sort}"))),
            source.ClientSamples);
    }

    private static JsonObject Json(ClientQuery query, IReadOnlyList<MemberClients> members) => new()
    {
        ["rows"] = Question.List(
            members.SelectMany(static member => member.Clients.Select(client => (member, client)))
                .OrderByDescending(one => query.Rank(one.client)),
            static one => Json(one.member, one.client)),
        ["answered"] = members.Count(static one => one.Failure is null),
        ["more"] = members.Sum(static one => one.More + one.Uncounted),
        ["failures"] = Question.List(members.Where(static one => one.Failure is not null), static one => new JsonObject
        {
            ["endpoint"] = one.Endpoint,
            ["text"] = one.Failure,
            ["needsNetcd"] = one.NeedsNetcd,
        }),
    };

    private static JsonObject Json(MemberClients member, SeenClient client) => new()
    {
        ["member"] = member.Name,
        ["address"] = client.Address,
        ["name"] = client.Name(),
        ["agent"] = client.Agent,
        ["closed"] = client.ClosedConnections,
        ["age"] = client.AgeSeconds,
        ["requests"] = client.Requests,
        ["writes"] = client.Writes,
        ["received"] = client.ReceivedBytes,
        ["sent"] = client.SentBytes,
        ["watchers"] = client.Watchers,
        ["slowWatchers"] = client.SlowWatchers,
        ["lag"] = client.Lag,
    };
}
