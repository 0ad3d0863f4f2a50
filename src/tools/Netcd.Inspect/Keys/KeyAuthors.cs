using System.Text;
using System.Text.Json;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>The authors of one key's changes, from access logs. docs/formats/access-log.md has their format.</summary>
/// <param name="key">The key.</param>
/// <param name="isWanted">Whether the store may still have a revision. Logs reach much further back.</param>
public sealed class KeyAuthors(ReadOnlyMemory<byte> key, Func<long, bool> isWanted)
{
    // A line of the access log has at most about 100 kB.
    private const int LineBytesMax = 1 << 20;

    // The clocks of a member and of a backup's recorder may differ by this much.
    private static readonly TimeSpan ClockSlack = TimeSpan.FromMinutes(1);

    // Lines of one request may have times that differ by this much.
    private static readonly TimeSpan RequestSlack = TimeSpan.FromMilliseconds(100);

    private readonly LoggedRestores _restores = new();
    private readonly Dictionary<(long Revision, bool IsDeletion), KeyAuthor[]> _authors = [];
    private readonly HashSet<string> _texts = new(StringComparer.Ordinal);

    /// <summary>The number of lines that the logs say were dropped.</summary>
    public long DroppedLines { get; private set; }

    /// <summary>Whether the store is a running cluster, which lies after every restore in the logs.</summary>
    public bool IsOfRunningCluster { get; init; }

    /// <summary>Whether a line has the revision of a change, and covers its key.</summary>
    public bool HasLine(KeyChange change) => _authors.ContainsKey((change.Revision, change.IsDeletion));

    /// <summary>Null without a line, or if a restore may have given the revision to another change.</summary>
    public KeyAuthor? Of(KeyChange change)
    {
        var lines = _authors.GetValueOrDefault((change.Revision, change.IsDeletion), []);
        var restores = lines.Length == 0 ? [] : _restores.Before(change.Revision);
        if (lines is [var only] && (restores.Count == 0 || IsAfterAllRestores(only, change)))
        {
            return only;
        }

        return Array.FindAll(lines, line => IsAtTimeOf(change, line, restores)) is [var recorded] ? recorded : null;
    }

    /// <summary>
    /// Reads a log, and skips other lines and text before a line's JSON, as in the log of a container. Returns false if
    /// there are only other lines.
    /// </summary>
    public async Task<bool> ReadAsync(Stream log, CancellationToken cancellation)
    {
        var (buffer, kept, isEmpty, isLog) = (new byte[LineBytesMax], 0, true, false);
        _restores.BeginFile();
        while (await log.ReadAsync(buffer.AsMemory(kept), cancellation) is > 0 and var read)
        {
            var rest = buffer.AsMemory(0, kept + read);
            for (int end; (end = rest.Span.IndexOf((byte)'\n')) >= 0; rest = rest[(end + 1)..])
            {
                isLog |= Read(rest[..end]);
            }

            kept = rest.Length < buffer.Length ? rest.Length : 0;
            rest[..kept].CopyTo(buffer);
            isEmpty = false;
        }

        return Read(buffer.AsMemory(0, kept)) || isLog || isEmpty;
    }

    // A continuous backup knows when a change was made.
    private static bool IsAtTimeOf(KeyChange change, KeyAuthor line, List<DateTimeOffset> restores)
    {
        if (change.Time is not { } last)
        {
            return false;
        }

        var first = change.NotBefore ?? last;
        DateTimeOffset[] times = [first, last, line.Time];
        return first - line.Time <= ClockSlack && line.Time - last <= ClockSlack
            && !restores.Exists(restore => restore > times.Min() && restore <= times.Max());
    }

    private static byte[]? Bytes(JsonElement line, string name) =>
        line.TryGetProperty(name, out var text) ? Encoding.UTF8.GetBytes(text.GetString() ?? "")
        : line.TryGetProperty(name + "Base64", out text) ? text.GetBytesFromBase64()
        : null;

    // Whether that holds for both the line and the change in the store. A later restore to a higher revision counts
    // too, because it may have brought the first use of the revision back.
    private bool IsAfterAllRestores(KeyAuthor line, KeyChange change) =>
        _restores.Before(long.MaxValue).Max() is var last && line.Time >= last
        && (IsOfRunningCluster || _restores.StayBelow(change.Revision, last));

    private bool Read(ReadOnlyMemory<byte> line)
    {
        line = line[Math.Max(0, line.Span.IndexOf((byte)'{'))..];
        var text = line.Span;
        var isLoss = text.IndexOf("\"dropped\":"u8) >= 0;
        if (!isLoss && text.IndexOf("\"method\":"u8) < 0)
        {
            return false;
        }

        _restores.Read(text);

        // Parsing takes most of the time. These are all the ways in which a line can mean the key.
        if (isLoss || text.IndexOf(key.Span) >= 0 || text.Contains((byte)'\\') || text.IndexOf("\"rangeEnd"u8) >= 0
            || text.IndexOf("\"keyB"u8) >= 0 || text.IndexOf("\"moreKeys"u8) >= 0)
        {
            try
            {
                using var document = JsonDocument.Parse(line);
                Add(document.RootElement);
            }
            catch (Exception problem) when (problem is JsonException or InvalidOperationException or FormatException
                or KeyNotFoundException)
            {
                // A kill or a full disk has cut the line, or another program has written it.
            }
        }

        return true;
    }

    private void Add(JsonElement line)
    {
        var time = line.GetProperty("time").GetDateTimeOffset();
        if (line.TryGetProperty("dropped", out var dropped))
        {
            DroppedLines += dropped.GetInt64();
        }
        else if (Text(line, "change") is ("put" or "delete") and var change
            && line.GetProperty("revision").GetInt64() is var revision && isWanted(revision) && Covers(line))
        {
            var author = new KeyAuthor(
                time, Text(line, "user"), Text(line, "certificate"), Text(line, "address"), Text(line, "method"),
                Text(line, "lease"));
            var known = _authors.GetValueOrDefault((revision, change == "delete"), []);
            var isKnown = Array.Exists(
                known, one => (one.Time - time).Duration() <= RequestSlack && one with { Time = time } == author);
            _authors[(revision, change == "delete")] = isKnown ? known : [.. known, author];
        }
    }

    // Most lines repeat the texts of others.
    private string Text(JsonElement line, string name)
    {
        var text = Bytes(line, name) is { } bytes ? Encoding.UTF8.GetString(bytes) : "";
        return _texts.Add(text) || !_texts.TryGetValue(text, out var known) ? text : known;
    }

    private bool Covers(JsonElement line)
    {
        if (Bytes(line, "key") is not { } first)
        {
            return line.TryGetProperty("moreKeys", out _);
        }

        if (Bytes(line, "rangeEnd") is not { } end)
        {
            return line.TryGetProperty("keyBytes", out var length)
                ? key.Length == length.GetInt32() && key.Span.StartsWith(first)
                : key.Span.SequenceEqual(first);
        }

        return key.Span.SequenceCompareTo(first) >= 0 && (end is [0] || key.Span.SequenceCompareTo(end) < 0
            || (line.TryGetProperty("rangeEndBytes", out _) && key.Span.StartsWith(end)));
    }
}

/// <summary>Who has made a change, by a line of an access log. A text is empty if the line lacks it.</summary>
/// <param name="Time">When the member applied it.</param>
/// <param name="User">The user, if authentication was on.</param>
/// <param name="Certificate">The name in the client's certificate.</param>
/// <param name="Address">The client's address.</param>
/// <param name="Method">The method, or <c>LeaseExpire</c>.</param>
/// <param name="Lease">The lease in hexadecimal digits.</param>
public sealed record KeyAuthor(
    DateTimeOffset Time, string User, string Certificate, string Address, string Method, string Lease);
