using System.Text.Json.Nodes;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Values;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>One key: its value, its history, and two of its states side by side.</summary>
/// <remarks>The commands for keys do not decrypt, so a decrypted value has none.</remarks>
internal static class ValueAnswers
{
    private const int ChangesMax = 100;
    private const int HistoryBytesMax = 8 << 20;
    private const int LinesPerChangeMax = 40;
    private const int PairsMax = 3_000;
    private const int LineLengthMax = 2_000;
    private const int ContextLines = 3;

    public static IEnumerable<ApiRoute> Routes =>
    [
        new("value", ValueAsync), new("document", DocumentAnswers.SendAsync), new("history", HistoryAsync),
        new("sides", SidesAsync), new("stamp", StampAsync),
    ];

    public static string? LeaseText(long lease) => lease == 0 ? null : $"{lease:x16}";

    public static string? Cut(string? line) => line?.Length > LineLengthMax
        ? $"{line[..LineLengthMax]}… ({line.Length - LineLengthMax} more characters)"
        : line;

    /// <summary>Breaks a long line, for a difference that the user agrees to.</summary>
    public static IEnumerable<string> Wrap(string line) => Pieces(line, LineLengthMax);

    /// <summary>Splits a text, but never inside a surrogate pair.</summary>
    public static IEnumerable<string> Pieces(string text, int lengthMax)
    {
        var start = 0;
        while (text.Length - start > lengthMax)
        {
            var length = lengthMax - (char.IsHighSurrogate(text[start + lengthMax - 1]) ? 1 : 0);
            yield return text.Substring(start, length);
            start += length;
        }

        yield return text[start..];
    }

    /// <param name="before">Null if the key does not exist.</param>
    /// <param name="after">The same.</param>
    /// <param name="wraps">Whether long lines are broken instead of being cut.</param>
    public static JsonObject Sides(ShownValue? before, ShownValue? after, bool wraps = false)
    {
        static string Wrapped(string text) => string.Join('\n', text.Split('\n').SelectMany(Wrap));
        var texts = ShownValue.Texts(before, after);
        texts = wraps ? (Wrapped(texts.Before), Wrapped(texts.After)) : texts;
        return new()
        {
            ["before"] = before?.Summary,
            ["after"] = after?.Summary,
            ["isSecret"] = before?.IsSecret == true || after?.IsSecret == true,
            ["lines"] = Fold(LinePair.Align(texts.Before, texts.After)),
        };
    }

    // An open page asks this again and again, so it reads no value.
    private static async Task StampAsync(Question question)
    {
        var reader = await question.BorrowAsync(isScan: false);
        var page = await reader.ReadPageAsync(KeySpan.Single(question.Key()), 0, limit: 1, question.Cancellation);
        await question.SendAsync(
            new() { ["modRevision"] = page.Keys is [var key] ? key.ModRevision : 0, ["revision"] = page.Revision },
            command: null);
    }

    private static async Task ValueAsync(Question question)
    {
        var (name, revision) = (question.Key(), question.Revision);
        var key = await (await question.OpenAsync()).FindAsync(name, revision, question.Cancellation)
            ?? throw RefusalException.Missing(
                revision == 0 ? "the key does not exist" : $"the key does not exist at revision {revision}");
        var value = new ShownValue(key, question);
        var (formats, hasManagedFields) = (value.Formats, value.FindManagedFields(removes: !question.Has("managed")));
        var format = formats.Contains(question.Text("format")) ? question.Text("format") : formats.FirstOrDefault("");
        var content = value.As(format);
        var line = new ShellLine("get").Argument(name).Flag("--rev", revision);
        line.Flags([formats is ["yaml", ..] && format is "yaml" or "json" ? "--write-out=yaml" : "--print-value-only"]);
        await question.SendAsync(
            new()
            {
                ["summary"] = value.Summary,
                ["createRevision"] = key.CreateRevision,
                ["modRevision"] = key.ModRevision,
                ["version"] = key.Version,
                ["lease"] = LeaseText(key.Lease),
                ["isSecret"] = value.IsSecret,
                ["hasManagedFields"] = hasManagedFields,
                ["note"] = value.NoteOf(question.Source.Objects.Kinds),
                ["formats"] = Question.List(formats),
                ["format"] = format,
                ["content"] = content,
                ["isCut"] = format is "yaml" or "json" && content.Length > ShownValue.TextLengthMax,
            },
            value.IsDecrypted ? null : question.Source.Command(line));
    }

    // The history comes oldest first, and the page wants the newest. Only those are decoded.
    private static async Task HistoryAsync(Question question)
    {
        var (name, before) = (question.Key(), question.Number("before"));
        var reader = await question.OpenAsync(isScan: true);
        var (kept, bytes, earlier) = (new Queue<KeyChange>(), 0L, 0L);
        KeyChange? previous = null;
        await foreach (var change in HistoryQuery.ReadAsync(reader, name, question.Cancellation)
            .TakeWhile(change => before == 0 || change.Revision < before))
        {
            kept.Enqueue(change);
            bytes += change.Key.Value.Length;
            while (kept.Count > ChangesMax || (kept.Count > 1 && bytes > HistoryBytesMax))
            {
                previous = kept.Dequeue();
                (bytes, earlier) = (bytes - previous.Key.Value.Length, earlier + 1);
            }
        }

        var logs = question.Source.AccessLogs;
        var authors = logs is null ? null : await logs.ReadAsync(reader, name, question.Warn, question.Cancellation);
        var old = previous is { IsDeletion: false } ? new ShownValue(previous.Key, question) : null;
        var (changes, hasSecrets) = (new JsonArray(), false);
        foreach (var change in kept)
        {
            question.Cancellation.ThrowIfCancellationRequested();
            var value = change.IsDeletion ? null : new ShownValue(change.Key, question);
            List<string> lines = value is null ? [] : [.. ShownValue.Changes(old, value)];
            var author = authors?.Of(change);
            changes.Insert(0, new JsonObject
            {
                ["revision"] = change.Revision,
                ["version"] = change.IsDeletion ? 0 : change.Key.Version,
                ["time"] = (author?.Time ?? change.Time)?.ToUnixTimeMilliseconds(),
                ["author"] = author is null ? null : Cut(logs?.Describe(author)),
                ["summary"] = value?.Summary,
                ["lines"] = Question.List(lines.Take(LinesPerChangeMax).Select(Cut)),
                ["moreLines"] = Math.Max(0, lines.Count - LinesPerChangeMax),
            });
            (old, hasSecrets) = (value, hasSecrets || value?.IsSecret == true);
        }

        await question.SendAsync(
            new()
            {
                ["changes"] = changes,
                ["earlier"] = earlier,
                ["isSecret"] = hasSecrets,
                ["oldest"] = (await reader.GetStateAsync(question.Cancellation)).CompactRevision,
            },
            kept.Any(static one => !one.Key.Decrypted.IsEmpty)
                ? null
                : question.Source.Command(new ShellLine("history").Argument(name).Flags(logs?.Flags ?? [])));
    }

    private static async Task SidesAsync(Question question)
    {
        var (name, first, last) = (question.Key(), question.Number("a"), question.Number("b"));
        var reader = await question.OpenAsync();
        var (before, after) = (await ReadAsync(Math.Max(first, 1)), await ReadAsync(last));
        await question.SendAsync(
            Sides(before, after),
            before?.IsDecrypted == true || after?.IsDecrypted == true ? null : question.Source.Command(
                new ShellLine("diff").Argument(name).Flag("--rev", $"{first}..{(last == 0 ? "" : last)}")));

        async Task<ShownValue?> ReadAsync(long revision) =>
            await reader.FindAsync(name, revision, question.Cancellation) is { } key
                ? new ShownValue(key, question)
                : null;
    }

    // A row is [before, after, whether they differ], or the number of lines that are left out.
    private static JsonArray Fold(List<LinePair> pairs)
    {
        var (rows, skipped) = (new JsonArray(), 0);
        bool IsChanged(int at) => at >= 0 && at < pairs.Count && pairs[at].Before != pairs[at].After;
        for (var at = 0; at < pairs.Count; at++)
        {
            if (rows.Count >= PairsMax || !Enumerable.Range(at - ContextLines, (2 * ContextLines) + 1).Any(IsChanged))
            {
                skipped++;
                continue;
            }

            AddSkipped();
            rows.Add((JsonNode)new JsonArray(Cut(pairs[at].Before), Cut(pairs[at].After), IsChanged(at)));
        }

        AddSkipped();
        return rows;

        void AddSkipped()
        {
            if (skipped > 0)
            {
                rows.Add((JsonNode)skipped);
                skipped = 0;
            }
        }
    }
}
