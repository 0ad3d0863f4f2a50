using Netcd.Base;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>Reads one <see cref="FolderListing"/>, and lets the server count as few keys as it can.</summary>
/// <remarks>
/// A large folder is read in parts of one <see cref="KeyStep"/>. No part ends inside a subfolder. The parts leave no
/// gap, and all reads of a listing are at one revision.
/// </remarks>
internal sealed class FolderWalk(IStoreReader reader, FolderRequest request)
{
    private const int PathBytesMax = 1 << 20;
    private const int TopLevels = 2;

    // A part is large if it has more than these pages.
    private const int PagesPerPart = 40;

    private readonly List<FolderEntry> _entries = [];
    private long _revision;

    // Null until a part has been large.
    private KeyStep? _step;

    private KeySpan Whole => KeySpan.Prefix(request.Prefix);

    private long LargeKeys => (long)PagesPerPart * request.Keys;

    // The step from one first letter of a name to the next.
    private int LetterBit => (8 * request.Prefix.Length) + 7;

    private bool IsFull =>
        _entries.Count >= request.Keys || _entries.Sum(static one => (long)one.Path.Length) > PathBytesMax;

    public async Task<FolderListing> ReadAsync(CancellationToken cancellation)
    {
        var from = KeyComparer.Instance.Compare(request.From, Whole.Start) > 0 ? request.From : Whole.Start;
        (_revision, _step) = (request.Revision, request.Hint?.Step);
        if (!Whole.Contains(from.Span))
        {
            return new FolderListing([], Next: default, _revision);
        }

        var part = Limit(Whole with { Start = from });
        var page = request.Hint?.Page ?? await ReadAsync(part, request.Keys, cancellation);
        var first = page;
        _revision = page.Revision;
        while (true)
        {
            (part, var following) = await AddAsync(part, page, cancellation);
            var hasEnded = !Whole.Contains(part.Start.Span) || part.Start.Span is [0]; // An open end.

            // A page that has been read is used even if it is late.
            if (hasEnded || IsFull || (request.IsLate() && following is null))
            {
                var next = hasEnded ? default : part.Start;
                return new FolderListing(_entries, next, _revision) { Hints = [.. HintsOf(first, next)] };
            }

            page = following ?? await ReadAsync(part, request.Keys, cancellation);
        }
    }

    private Task<CountedKeys> ReadAsync(KeySpan span, int limit, CancellationToken cancellation) =>
        reader.ReadPageAsync(span, _revision, limit, cancellation);

    // Returns the span to read next, with its page if that has been read already.
    private async Task<(KeySpan Part, CountedKeys? Page)> AddAsync(
        KeySpan part, CountedKeys page, CancellationToken cancellation)
    {
        var before = _entries.Count;
        Add(page.Keys);
        var rest = page.Count - page.Keys.Count;
        if (rest <= 0 || page.Keys.Count == 0)
        {
            _step = page.Keys.Count * 8 > request.Keys ? _step : Grown();
            return (Limit(Whole with { Start = part.End }), null);
        }

        var last = _entries[^1];
        if (!part.Contains(last.End.Span))
        {
            _entries[^1] = last with { Keys = last.Keys + rest };
            return (Limit(Whole with { Start = part.End }), null);
        }

        part = part with { Start = last.End };
        if (_entries.Count == 1 && last.IsFolder && last.Path.Span.Count((byte)'/') <= TopLevels)
        {
            // A folder like / or /registry/ often has nearly all keys, so the keys after it are counted instead.
            var following = await ReadAsync(part, request.Keys, cancellation);
            _entries[^1] = last with { Keys = last.Keys + rest - following.Count };
            return (part, following);
        }

        if (last.IsFolder)
        {
            _entries[^1] = last with { Keys = (await ReadAsync(KeySpan.Prefix(last.Path), 0, cancellation)).Count };
        }

        if (rest > LargeKeys)
        {
            _step = _entries.Count == 1 ? new KeyStep(LetterBit)
                : KeyStep.Between(_entries[Math.Min(before, _entries.Count - 2)].Path.Span, last.Path.Span);
            part = Limit(part);
        }

        return (part, null);
    }

    // Names differ mostly in their first letter, so the step grows slowly there, and by a byte or more before.
    private KeyStep? Grown() => _step is not { Bit: var bit } || bit < 8 * request.Prefix.Length ? null
        : new KeyStep(bit > LetterBit ? Math.Max(bit - 8 - ((bit - LetterBit) / 8), LetterBit) : bit - 1);

    private KeySpan Limit(KeySpan span)
    {
        var part = _step?.Limit(span) ?? span;
        return FolderLength(part.End.Span) is > 0 and var length && span.Contains(part.End.Span)
            ? part with { End = KeySpan.Prefix(part.End[..length]).End }
            : part;
    }

    // Returns the length of the path of a key's subfolder; 0 if it is in none.
    private int FolderLength(ReadOnlySpan<byte> key) =>
        key.Length > request.Prefix.Length && key[request.Prefix.Length..].IndexOf((byte)'/') is >= 0 and var at
            ? request.Prefix.Length + at + 1
            : 0;

    private void Add(IReadOnlyList<StoredKey> keys)
    {
        foreach (var key in keys.Select(static key => key.Key))
        {
            if (_entries is [.., { IsFolder: true } last] && key.Span.StartsWith(last.Path.Span))
            {
                _entries[^1] = last with { Keys = last.Keys + 1 };
            }
            else
            {
                var length = FolderLength(key.Span);
                _entries.Add(new FolderEntry((length > 0 ? key[..length] : key).ToArray(), length > 0, 1));
            }
        }
    }

    private IEnumerable<FolderHint> HintsOf(CountedKeys firstPage, ReadOnlyMemory<byte> next)
    {
        if (request.From.IsEmpty && _entries is [var folder, ..] && folder.Keys > LargeKeys)
        {
            yield return new FolderHint(folder.Path, From: default) { Page = firstPage with { Count = folder.Keys } };
        }

        if (!next.IsEmpty && _step is not null)
        {
            yield return new FolderHint(request.Prefix, next) { Step = _step };
        }
    }
}
