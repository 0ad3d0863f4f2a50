using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Netcd.Base.GoSyntax;
using Netcd.Inspect.Cluster.Columns;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>The kinds of Kubernetes, and the objects of one kind.</summary>
internal static class ObjectAnswers
{
    /// <summary>How long a report on all objects is used again.</summary>
    public static readonly TimeSpan Age = TimeSpan.FromSeconds(30);

    private const int KindsMax = 2_000;
    private const int NamespacesMax = 20_000;
    private const int RowsMax = 200;
    private const int CellLengthMax = 200;

    public static IEnumerable<ApiRoute> Routes =>
        [new("kinds", KindsAsync), new("namespaces", NamespacesAsync), new("objects", ObjectsAsync)];

    /// <summary>Returns the API server's prefix; null if the store has no objects.</summary>
    public static async Task<string?> FindPrefixAsync(Question question, IStoreReader reader) =>
        question.Source.Objects.Prefix is { } given
            ? "/" + given.Trim('/')
            : question.Source.FoundPrefix ??= await ClusterRegistry.FindPrefixAsync(reader, question.Cancellation);

    public static async Task<ClusterRegistry> OpenAsync(Question question, IStoreReader reader, long revision)
    {
        var settings = question.Source.Objects;
        return settings.Prefix is not null
            ? await ClusterRegistry.OpenAsync(reader, settings.Prefix, settings.Kinds, revision, question.Cancellation)
            : new ClusterRegistry(
                reader,
                await FindPrefixAsync(question, reader) ?? throw new RefusalException(
                    StatusCodes.Status404NotFound, "no-kubernetes", "the store has no objects of Kubernetes"),
                settings.Kinds,
                revision);
    }

    public static async Task<ClusterRegistry> OpenAsync(Question question, bool isScan) =>
        await OpenAsync(question, await question.OpenAsync(isScan), question.Revision);

    /// <summary>Returns a command of <c>k8s</c>, for the question's namespace and revision.</summary>
    public static string? Command(Question question, ShellLine line) => question.Source.Command(
        line.Flags([question.Text("namespace") is { Length: > 0 } space ? $"--namespace={space}" : "-A"])
            .Flag("--rev", question.Revision).Flag("--prefix", question.Source.Objects.Prefix)
            .Flags(question.Source.Objects.Flags));

    private static Task KindsAsync(Question question) => question.Source.Answers.SendAsync(question, Age, async () =>
    {
        var registry = await OpenAsync(question, isScan: true);
        var counts = await ResourceCount.CountFoldersAsync(registry, question.Text("namespace"), question.Cancellation)
            .Take(KindsMax).ToListAsync(question.Cancellation);
        var kinds = counts.GroupBy(static one => one.Name, StringComparer.Ordinal)
            .OrderBy(static group => group.Key, StringComparer.Ordinal);
        var rows = Question.List(kinds, static one => new JsonArray(one.Key, one.Sum(part => part.Objects)));
        return (new() { ["kinds"] = rows }, Command(question, new ShellLine("k8s ls")));
    });

    private static async Task NamespacesAsync(Question question)
    {
        var registry = await OpenAsync(question, isScan: false);
        var folder = Encoding.UTF8.GetBytes($"{registry.Prefix}/namespaces/");
        var names = await registry.Reader
            .ReadKeysAsync(KeySpan.Prefix(folder), registry.Revision, withValues: false, question.Cancellation)
            .Select(key => Encoding.UTF8.GetString(key.Key.Span[folder.Length..])).Take(NamespacesMax)
            .ToListAsync(question.Cancellation);
        await question.SendAsync(new() { ["names"] = Question.List(names) }, command: null);
    }

    private static async Task ObjectsAsync(Question question)
    {
        var (word, text, node) = (question.Text("kind"), question.Text("text"), question.Text("node"));
        var main = await OpenAsync(question, isScan: text.Length + node.Length > 0);
        if (await ResourceRequest.FindAsync(main.Parts(), word, withDeleted: false, question.Cancellation)
            is not [var (registry, resource, _)])
        {
            throw RefusalException.Missing($"there is no kind {GoText.Quote(word)}");
        }

        var (layout, now, rows) = (ColumnLayouts.Of(resource), TimeProvider.System.GetUtcNow(), new JsonArray());
        ReadOnlyMemory<byte> next = default;
        await foreach (var stored in registry.ReadStoredAsync(
            resource, question.Text("namespace"), question.Bytes("from"), question.Cancellation))
        {
            var item = stored.Decode(registry.Kinds);
            var cells = item.Content is null ? [] : layout.Cells(item.Part, now);
            if ((node.Length > 0 && item.Part["spec"]["nodeName"].Text != node) || !cells.Append(item.Name)
                .Append(item.Namespace).Any(cell => cell.Contains(text, StringComparison.OrdinalIgnoreCase)))
            {
                continue;
            }

            if (rows.Count == RowsMax)
            {
                next = item.Stored.Key;
                break;
            }

            rows.Add((JsonNode)Json(item, cells));
        }

        await question.SendAsync(
            new()
            {
                ["kind"] = resource.Kind,
                ["resource"] = resource.Plural,
                ["isNamespaced"] = resource.IsNamespaced,
                ["heads"] = Question.List(layout.Heads),
                ["rows"] = rows,
                ["next"] = UrlKey.Of(next),
            },
            Filtered(Command(question, new ShellLine("k8s get").Argument(word).Flag("--output", "wide")), node, text));
    }

    private static string? Filtered(string? command, string node, string text)
    {
        List<string?> parts = [command];
        parts.AddRange(node.Length == 0 ? [] : [new ShellLine("grep -F").Argument($" {node} ").Text()]);
        parts.AddRange(text.Length == 0 ? [] : [new ShellLine("grep -iF").Argument(text).Text()]);
        return parts.Contains(null) ? null : string.Join(" | ", parts);
    }

    private static JsonObject Json(RegistryObject item, string[] cells) => new()
    {
        ["key"] = UrlKey.Of(item.Stored.Key),
        ["namespace"] = item.Namespace,
        ["name"] = item.Name,
        ["problem"] = item.Problem.Trim('<', '>'),
        ["cells"] = Question.List(
            cells.Select(static cell => cell.Length > CellLengthMax ? $"{cell[..CellLengthMax]}…" : cell)),
    };
}
