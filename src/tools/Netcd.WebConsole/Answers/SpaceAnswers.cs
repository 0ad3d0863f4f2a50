using System.Text;
using System.Text.Json.Nodes;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Past;
using Netcd.Inspect.Reading;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>The live and the old bytes below a prefix.</summary>
internal static class SpaceAnswers
{
    private const int RowsMax = 100;
    private const int BusiestMax = 10;
    private const int FewEntries = 8;
    private const double MostKeys = 0.8;
    private const int DescentsMax = 8;

    // Up to this many keys, each key beside the folders gets a row of its own.
    private const int SingleKeysMax = 20_000;

    // About 12 MB.
    private const int RowsInMemoryMax = 40_000;

    private static readonly TimeSpan Age = TimeSpan.FromMinutes(5);

    public static IEnumerable<ApiRoute> Routes =>
        [new("space", static question => question.Source.Answers.SendAsync(question, Age, () => ReadAsync(question)))];

    private static async Task<(JsonObject, string?)> ReadAsync(Question question)
    {
        var (reader, cancellation) = (await question.OpenAsync(isScan: true), question.Cancellation);
        var prefix = question.Bytes("prefix");
        var keys = (await reader.ReadPageAsync(KeySpan.Prefix(prefix), 0, 0, cancellation)).Count;
        var inner = await DescendAsync(reader, prefix, keys, cancellation);
        var below = inner.Span[prefix.Length..];
        var depth = 1 + below.Count((byte)'/') - (below.StartsWith((byte)'/') ? 1 : 0);
        var sizes = await PastSizes.ReadAsync(
            reader, prefix, (depth, WithKeys: keys <= SingleKeysMax), RowsInMemoryMax, cancellation);
        var rest = sizes.Folders.Skip(RowsMax).Append(sizes.Others).ToList();
        var busiest = sizes.Folders.Where(static one => one.OldRevisions > 0)
            .OrderByDescending(static one => one.OldRevisions);
        var answer = new JsonObject
        {
            ["inner"] = UrlKey.Of(inner),
            ["total"] = Json(sizes.Total),
            ["rows"] = Question.List(sizes.Folders.Take(RowsMax), Json),
            ["busiest"] = Question.List(busiest.Take(BusiestMax), Json),
            ["others"] = new JsonObject
            {
                ["count"] = sizes.OtherFolders + rest.Count - 1,
                ["bytes"] = rest.Sum(static one => one.Bytes),
                ["oldBytes"] = rest.Sum(static one => one.OldBytes),
            },
        };
        var line = new ShellLine("du").Argument(prefix).Flags(["--history"]).Flag("--depth", depth);
        return (answer, question.Source.Command(line));
    }

    // A map with one large tile says nothing, so it begins inside a folder that has most of the keys.
    private static async Task<ReadOnlyMemory<byte>> DescendAsync(
        IStoreReader reader, ReadOnlyMemory<byte> prefix, long keys, CancellationToken cancellation)
    {
        FolderHint? hint = null;
        for (var descents = 0; descents < DescentsMax; descents++)
        {
            var request = new FolderRequest(prefix, From: default, Revision: 0) { Keys = FewEntries, Hint = hint };
            var listing = await FolderListing.ReadAsync(reader, request, cancellation);
            if (!listing.Next.IsEmpty || listing.Entries.Count > FewEntries
                || listing.Entries.FirstOrDefault(one => one.IsFolder && one.Keys >= keys * MostKeys) is not { } main)
            {
                break;
            }

            prefix = main.Path;
            hint = listing.Hints.FirstOrDefault(one => one.Prefix.Span.SequenceEqual(main.Path.Span));
        }

        return prefix;
    }

    private static JsonObject Json(PastRow row) => new()
    {
        ["path"] = UrlKey.Of(Encoding.Latin1.GetBytes(row.Name)),
        ["keys"] = row.Keys,
        ["bytes"] = row.Bytes,
        ["oldRevisions"] = row.OldRevisions,
        ["oldBytes"] = row.OldBytes,
        ["writers"] = Question.List(row.Writers.Take(3).Select(static one => one.Key)),
    };
}
