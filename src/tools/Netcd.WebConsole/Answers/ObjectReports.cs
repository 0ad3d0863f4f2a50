using System.Text;
using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Audit;
using Netcd.Inspect.Cluster.Checking;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Cluster.Trees;
using Netcd.Inspect.Reading;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>Reports on all objects of Kubernetes: owners, readable secrets, node ports and problems.</summary>
internal static class ObjectReports
{
    private const int RowsMax = 1_000;

    // Owner references can form a cycle.
    private const int DepthMax = 10;

    // Connecting owners keeps about 700 bytes of each object.
    private const int OwnedObjectsMax = 30_000;

    public static IEnumerable<ApiRoute> Routes =>
    [
        Report("owners", "k8s tree", OwnersAsync),
        Report("secrets", "k8s audit-secrets", SecretsAsync),
        Report("node-ports", "k8s get services", NodePortsAsync),
        Report("problems", "k8s check", ProblemsAsync),
    ];

    private static ApiRoute Report(
        string name, string command, Func<Question, ClusterRegistry, Task<JsonObject>> read) =>
        new(name, question => question.Source.Answers.SendAsync(question, ObjectAnswers.Age, async () => (
            await read(question, await ObjectAnswers.OpenAsync(question, isScan: true)),
            ObjectAnswers.Command(question, new ShellLine(command)))));

    private static JsonObject Rows<T>(IEnumerable<T> items, Func<T, JsonNode> convert)
    {
        var first = items.Take(RowsMax + 1).ToList();
        return new() { ["rows"] = Question.List(first.Take(RowsMax), convert), ["hasMore"] = first.Count > RowsMax };
    }

    private static async Task<JsonObject> OwnersAsync(Question question, ClusterRegistry registry)
    {
        var forest = await OwnerForest.ReadAsync(
            registry.Parts(), question.Text("namespace"), static (_, _) => { }, OwnedObjectsMax, question.Cancellation);
        var answer = Rows(Flatten(forest.Select([]), 0), static one => new JsonObject
        {
            ["depth"] = one.Depth,
            ["kind"] = one.Item.Kind,
            ["name"] = one.Item.Name,
            ["namespace"] = one.Item.Namespace,
            ["created"] = one.Item.Created?.ToUnixTimeMilliseconds(),
            ["isMissing"] = one.Item.IsMissing,
        });
        answer["unreadable"] = forest.Unreadable;
        return answer;
    }

    private static IEnumerable<(OwnedObject Item, int Depth)> Flatten(IEnumerable<OwnedObject> items, int depth) =>
        items.SelectMany(item => Flatten(depth == DepthMax ? [] : item.Owned, depth + 1).Prepend((item, depth)));

    // The audit gets no values: it lists only the names of entries.
    private static async Task<JsonObject> SecretsAsync(Question question, ClusterRegistry registry)
    {
        const string Secret = "secret/";
        var audit = new SecretAudit(registry, question.Text("namespace"), withValues: false);
        var (plain, others) = (new List<AuditedObject>(), new List<AuditedObject>());
        await foreach (var one in audit.ReadAsync(question.Cancellation))
        {
            var list = one.Form == AuditedObject.PlainText ? plain : others;
            if (one.Name.StartsWith(Secret, StringComparison.Ordinal) && list.Count <= RowsMax)
            {
                list.Add(one with { Name = one.Name[Secret.Length..] });
            }
        }

        await audit.Copies.SearchHistoryAsync(question.Cancellation);
        if (question.Source is FileSource { Store: IRawStore files })
        {
            await audit.Copies.SearchFilesAsync(files, progress: null, question.Cancellation);
        }

        var copies = audit.Copies.Found.Where(static one => one.IsSecret).Select(static one => new AuditedObject(
            one.Namespace, one.Name, one.Type, $"{AuditedObject.PlainText} in {one.PlaceText}", [.. one.Entries]))
                .ToList();
        var answer = Rows(plain.Concat(copies).Concat(others), one => new JsonObject
        {
            ["key"] = UrlKey.Of(Encoding.UTF8.GetBytes($"{registry.Prefix}/secrets/{one.Namespace}/{one.Name}")),
            ["namespace"] = one.Namespace,
            ["name"] = one.Name,
            ["type"] = one.Type,
            ["form"] = one.Form,
            ["entries"] = ValueAnswers.Cut(string.Join(", ", one.Entries)),
        });
        (answer["plain"], answer["all"], answer["copies"]) = (audit.Totals[0].Plain, audit.Totals[0].All, copies.Count);
        answer["failures"] = Question.List(audit.Copies.Failures.Take(5));
        return answer;
    }

    private static async Task<JsonObject> NodePortsAsync(Question question, ClusterRegistry registry)
    {
        var ports = new List<(long Port, JsonObject Row)>();
        var unreadable = 0;
        var services = (await registry.FindAsync("services", question.Cancellation))[0];
        await foreach (var item in registry.ReadAsync(services, question.Text("namespace"), question.Cancellation))
        {
            var spec = item.Part["spec"];
            unreadable += item.Content is null ? 1 : 0;
            var uses = spec["ports"].Items
                .Select(static one => (one["nodePort"].Number, $"{one["port"].Text}/{one["protocol"].TextOr("TCP")}"))
                .Append((spec["healthCheckNodePort"].Number, "health check"));
            ports.AddRange(uses.Where(static use => use.Number > 0).Select(use => (use.Number, new JsonObject
            {
                ["nodePort"] = use.Number,
                ["key"] = UrlKey.Of(item.Stored.Key),
                ["namespace"] = item.Namespace,
                ["name"] = item.Name,
                ["type"] = spec["type"].Text,
                ["port"] = use.Item2,
            })));
        }

        var answer = Rows(ports.OrderBy(static one => one.Port), static one => one.Row);
        answer["unreadable"] = unreadable;
        return answer;
    }

    private static async Task<JsonObject> ProblemsAsync(Question question, ClusterRegistry registry)
    {
        var problems = new List<ObjectProblem>();
        var check = await ClusterCheck.RunAsync(
            registry, question.Text("namespace"), (TimeProvider.System.GetUtcNow(), question.Source is ClusterSource),
            ClusterCheck.UsualPatience, one => problems.AddRange(problems.Count <= RowsMax ? [one] : []),
            question.Cancellation);
        var answer = Rows(problems, static one => new JsonObject
        {
            ["problem"] = one.Kind,
            ["key"] = UrlKey.Of(Encoding.UTF8.GetBytes(one.Key)),
            ["namespace"] = one.Namespace,
            ["name"] = one.Name,
            ["detail"] = ValueAnswers.Cut(one.Detail),
        });
        (answer["objects"], answer["encrypted"], answer["summary"]) = (check.Objects, check.Encrypted, check.Summary);
        return answer;
    }
}
