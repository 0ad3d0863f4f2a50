using System.Diagnostics;
using System.Text.Json.Nodes;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>The tree of keys, and the search in it.</summary>
internal static class KeyAnswers
{
    private const int MatchesMax = 500;

    // Sizes need the values. Opening a folder reads this much of them; more only if the user asks.
    private static readonly (long Keys, long Bytes) FreeSizes = (5_000, 8 << 20);

    private static readonly TimeSpan ListingTime = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MatchesTime = TimeSpan.FromMilliseconds(250);

    public static IEnumerable<ApiRoute> Routes
    {
        get
        {
            var hints = new FolderHints(TimeProvider.System);
            return [new("count", CountAsync), new("folder", one => ListAsync(one, hints)), new("search", SearchAsync)];
        }
    }

    private static async Task CountAsync(Question question)
    {
        var all = await (await question.OpenAsync()).ReadPageAsync(KeySpan.All, 0, limit: 0, question.Cancellation);
        await question.SendAsync(new() { ["keys"] = all.Count }, command: null);
    }

    private static async Task ListAsync(Question question, FolderHints hints)
    {
        var (prefix, isAll) = (question.Bytes("prefix"), question.Has("measure"));
        var reader = await question.OpenAsync(isScan: isAll);
        var began = Stopwatch.GetTimestamp();
        var request = new FolderRequest(prefix, question.Bytes("from"), question.Revision)
        {
            IsLate = () => Stopwatch.GetElapsedTime(began) > ListingTime,
        };
        request = request with { Hint = hints.Take(question.Source, request) };
        var listing = await FolderListing.ReadAsync(reader, request, question.Cancellation);
        hints.Keep(question.Source, request, listing);
        var command = question.Source.Command(question.Revision == 0
            ? new ShellLine("du").Argument(prefix).Flag("--depth", 1)
            : new ShellLine("get").Argument(prefix).Flags(["--prefix", "--keys-only"]).Flag(
                "--rev", question.Revision));
        await question.SendAsync(Json(listing, isFinal: false), command);
        var limit = isAll ? (long.MaxValue, long.MaxValue) : FreeSizes;
        listing = await listing.MeasureAsync(reader, limit, question.Cancellation);
        await question.SendAsync(Json(listing, isFinal: true), command);
    }

    private static JsonObject Json(FolderListing listing, bool isFinal) => new()
    {
        ["entries"] = Question.List(listing.Entries, static entry => new JsonArray(
            UrlKey.Of(entry.Path), entry.IsFolder ? entry.Keys : null, entry.Bytes)),
        ["next"] = UrlKey.Of(listing.Next),
        ["isFinal"] = isFinal,
    };

    private static async Task SearchAsync(Question question)
    {
        var (prefix, text) = (question.Bytes("prefix"), question.Bytes("text"));
        var reader = await question.OpenAsync(isScan: true);
        var line = new ShellLine("get").Argument(prefix).Flags(["--prefix", "--keys-only"]);
        var command = question.Source.Command(line.Flag("--rev", question.Revision)) is { } list
            && new ShellLine("grep -iF").Argument(text).Text() is { } filter && !question.Has("values")
            ? $"{list} | {filter}"
            : null;
        var found = new List<(string Key, Excerpt? Excerpt)>();
        var sent = Stopwatch.GetTimestamp();
        await foreach (var (key, excerpt) in MatchingKeys.FindAsync(
            reader, (KeySpan.Prefix(prefix), question.Revision), text, question.Has("values"),
            question.Source.Objects.Kinds, question.Cancellation))
        {
            found.Add((UrlKey.Of(key.Key), excerpt));
            if (found.Count > MatchesMax)
            {
                break;
            }

            if (Stopwatch.GetElapsedTime(sent) > MatchesTime)
            {
                await SendAsync();
                sent = Stopwatch.GetTimestamp();
            }
        }

        await SendAsync();

        Task SendAsync() => question.SendAsync(
            new()
            {
                ["keys"] = Question.List(found.Take(MatchesMax), static one => one.Key),
                ["excerpts"] = Question.List(found.Take(MatchesMax), static one => one.Excerpt is { } excerpt
                    ? new JsonArray(excerpt.Before, excerpt.Match, excerpt.After)
                    : null),
                ["hasMore"] = found.Count > MatchesMax,
            },
            command);
    }
}
