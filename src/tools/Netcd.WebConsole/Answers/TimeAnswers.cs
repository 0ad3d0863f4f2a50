using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;
using Netcd.Offline.Continuous;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>The revisions of the store, their times, and the keys that differ between two of them.</summary>
internal static class TimeAnswers
{
    private const int RowsMax = 500;
    private const int ChangesMax = 10_000;

    public static IEnumerable<ApiRoute> Routes =>
        [new("state", StateAsync), new("moment", MomentAsync), new("changes", ChangesAsync)];

    /// <summary>
    /// Reads the parameters <c>a</c> and <c>b</c>. Without them, the range is all that the store has.
    /// </summary>
    private static RevisionRange RangeOf(Question question, StoreSummary state)
    {
        var (first, last) = (question.Number("a"), question.Number("b"));
        try
        {
            return RevisionRange.Parse($"{(first == 0 ? "" : first)}..{(last == 0 ? "" : last)}", state);
        }
        catch (FormatException problem)
        {
            throw first > 0 && first < state.CompactRevision
                ? new RefusalException(StatusCodes.Status410Gone, "compacted", problem.Message)
                : RefusalException.Invalid(problem.Message);
        }
    }

    private static async Task StateAsync(Question question)
    {
        var store = await question.BorrowAsync(isScan: false);
        var state = await store.GetStateAsync(question.Cancellation);
        await question.SendAsync(
            new()
            {
                ["revision"] = state.Revision,
                ["oldest"] = Math.Max(state.CompactRevision, 1),
                ["size"] = state.DatabaseBytes,
                ["firstTime"] =
                    ((store as BackupReader)?.Times.First ?? (question.Source as ClusterSource)?.Clock.Since)
                    ?.ToUnixTimeMilliseconds(),
                ["lastTime"] = (store as BackupReader)?.Times.Last.ToUnixTimeMilliseconds(),
                ["earlierParts"] = Question.List(store.EarlierParts.Take(5)),
            },
            command: null);
    }

    private static async Task MomentAsync(Question question)
    {
        var time = DateTimeOffset.FromUnixTimeMilliseconds(
            Math.Min(question.Number("time"), DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));
        var (revision, warning) = question.Source is ClusterSource cluster
            ? (cluster.Clock.RevisionAt(time) ?? throw RefusalException.Missing(
                "etcd keeps no times, so the console knows only those since its own start"), null)
            : await question.BorrowAsync(isScan: false) is BackupReader backup
                ? await backup.FindRevisionAsync(time, question.Cancellation)
                : throw RefusalException.Missing("only a continuous backup has times");
        await question.SendAsync(new() { ["revision"] = revision, ["note"] = warning }, command: null);
    }

    private static async Task ChangesAsync(Question question)
    {
        var reader = await question.OpenAsync(isScan: true);
        var range = RangeOf(question, await reader.GetStateAsync(question.Cancellation));
        var (prefix, from) = (question.Bytes("prefix"), question.Bytes("from"));
        var span = KeySpan.Prefix(prefix);
        span = span.Contains(from) ? span with { Start = from } : span;
        var keys = await ChangedKey.ReadAsync(reader, span, range, ChangesMax, question.Cancellation)
            .Select(static one => (Key: UrlKey.Of(one.Key), Change: ChangeOf(one.Existed, one.Exists)))
            .Take(RowsMax + 1).ToListAsync(question.Cancellation);
        await question.SendAsync(
            new()
            {
                ["keys"] = Question.List(keys.Take(RowsMax), static one => new JsonArray(one.Key, one.Change)),
                ["next"] = keys.Count > RowsMax ? keys[^1].Key : "",
            },
            question.Source.Command(
                new ShellLine("diff").Argument(prefix).Flags([$"--rev={range.First}..{range.Last}", "--keys-only"])));
    }

    public static string ChangeOf(bool existed, bool exists) => !exists ? "deleted" : existed ? "changed" : "created";
}
