using Netcd.Base;
using Netcd.Inspect.Reading;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;
using Netcd.Store.Watch.Events;

namespace Netcd.Offline.Reading;

/// <summary>Copies changes of a span of keys from the database, until there are enough for one batch.</summary>
internal sealed class ChangeCollector(KeySpan span, CancellationToken cancellation) : IRevisionVisitor
{
    private const int ChangesMax = 1000;
    private const int BytesMax = 1 << 20;

    private int _bytes;

    public List<KeyChange> Changes { get; } = [];

    /// <summary>The revision at which the next batch begins; null if there are no more changes.</summary>
    public Revision? Next { get; private set; }

    /// <summary>Prepares for the next batch.</summary>
    public void Clear()
    {
        Changes.Clear();
        Next = null;
        _bytes = 0;
    }

    /// <inheritdoc/>
    public bool Visit(Revision revision, bool isTombstone, ReadOnlySpan<byte> storedKeyValue)
    {
        cancellation.ThrowIfCancellationRequested();
        if (Changes.Count == ChangesMax || _bytes >= BytesMax)
        {
            Next = revision;
            return false;
        }

        var record = StoredKeyValue.Parse(storedKeyValue);

        // A restore with a bumped revision creates a record without a key.
        if (!record.Key.IsEmpty && new RequestedRange(span.Start.Span, span.End.Span).Contains(record.Key))
        {
            Changes.Add(new KeyChange(revision.Main, isTombstone, FileReader.Copy(record, revision, withValue: true)));
            _bytes += storedKeyValue.Length;
        }

        return true;
    }
}
