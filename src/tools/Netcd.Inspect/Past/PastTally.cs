using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Traces;

namespace Netcd.Inspect.Past;

/// <summary>
/// Sums up all stored revisions by the group of their key. Changes do not come in key order, so each group needs a row
/// until the end. If there are too many, it keeps the groups with certain hashes, and reads again for the others.
/// </summary>
/// <remarks>Each row is counted whole in one pass.</remarks>
/// <param name="reader">The store.</param>
/// <param name="kinds">Describes the objects whose writers are counted.</param>
/// <param name="groupOf">Returns the name of a key's group; null to leave the key out.</param>
/// <param name="rowsMax">The most rows in memory. A row has about 300 bytes.</param>
internal sealed class PastTally(
    IStoreReader reader, KindTable kinds, Func<StoredKey, string?> groupOf, int rowsMax = PastTally.UsualRowsMax)
{
    public const int UsualRowsMax = 200_000;

    private const int HashBits = 32;

    private readonly Dictionary<string, PastRow> _rows = new(StringComparer.Ordinal);
    private readonly Stack<Share> _later = new();
    private Share _share;

    /// <summary>Whether to return no rows if there are too many, instead of reading again.</summary>
    public bool GivesUp { get; init; }

    public bool HasGivenUp => GivesUp && _later.Count > 0;

    /// <summary>Throws if the store has been compacted, because a running cluster then skips changes.</summary>
    public static async Task RequireSameHistoryAsync(
        IStoreReader reader, StoreSummary state, CancellationToken cancellation)
    {
        if ((await reader.GetStateAsync(cancellation)).CompactRevision != state.CompactRevision)
        {
            throw new StoreReadException("revisions were compacted while they were read: run the command again");
        }
    }

    /// <summary>Returns one exact row for each group, in any order.</summary>
    /// <param name="spans">The keys to read. The spans must not overlap.</param>
    /// <param name="state">The store's state, with the revision that counts as current.</param>
    /// <param name="cancellation">Stops reading.</param>
    public async IAsyncEnumerable<PastRow> CountAsync(
        IReadOnlyList<KeySpan> spans, StoreSummary state, [EnumeratorCancellation] CancellationToken cancellation)
    {
        _later.Push(new Share(Bits: 0, Value: 0));
        while (_later.TryPop(out _share))
        {
            foreach (var span in spans)
            {
                await ReadAsync(span, state, cancellation);
                if (HasGivenUp)
                {
                    _rows.Clear();
                    yield break;
                }
            }

            await RequireSameHistoryAsync(reader, state, cancellation);
            foreach (var row in _rows.Values)
            {
                yield return row;
            }

            _rows.Clear();
        }
    }

    private async Task ReadAsync(KeySpan span, StoreSummary state, CancellationToken cancellation)
    {
        await foreach (var key in reader.ReadKeysAsync(span, state.Revision, withValues: true, cancellation))
        {
            RowOf(key)?.AddCurrent(key);
            if (HasGivenUp)
            {
                return;
            }
        }

        var writers = new WriterTrail(kinds);
        if (state.CompactRevision > 0)
        {
            await foreach (var key in reader.ReadKeysAsync(span, state.CompactRevision, withValues: true, cancellation))
            {
                if (RowOf(key) is { } row)
                {
                    row.AddStored(key, isDeletion: false, writer: null);
                    writers.Next(key.Key.Span, key.Readable, hasPrevious: false);
                }

                if (HasGivenUp)
                {
                    return;
                }
            }
        }

        await foreach (var change in reader.ReadChangesAsync(
            span, state.CompactRevision + 1, state.Revision, cancellation))
        {
            var key = change.Key;
            RowOf(key)?.AddStored(key, change.IsDeletion, writers.Next(key.Key.Span, key.Readable, key.Version > 1));
            if (HasGivenUp)
            {
                return;
            }
        }
    }

    private PastRow? RowOf(StoredKey key)
    {
        if (groupOf(key) is not { } name || !_share.Has(name))
        {
            return null;
        }

        if (_rows.TryGetValue(name, out var row))
        {
            return row;
        }

        row = _rows[name] = new PastRow(name);
        while (_rows.Count > rowsMax && _share.Bits < HashBits)
        {
            _later.Push(new Share(_share.Bits + 1, _share.Value | (1L << _share.Bits)));
            _share = _share with { Bits = _share.Bits + 1 };
            foreach (var other in _rows.Keys.Where(other => !_share.Has(other)).ToList())
            {
                _rows.Remove(other);
            }
        }

        return row;
    }

    /// <summary>The groups whose hashes have a value in their lowest bits.</summary>
    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Share(int Bits, long Value)
    {
        public bool Has(string name) =>
            Bits == 0 || (name.GetHashCode(StringComparison.Ordinal) & ((1L << Bits) - 1)) == Value;
    }
}
