using System.Collections;
using System.Runtime.CompilerServices;
using System.Text;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Traces;

namespace Netcd.Inspect.Past;

/// <summary>
/// Sums up the folders in which no key was replaced or deleted. Their current keys are all that is stored of them, and
/// those come in order, so one read is enough for any number of folders.
/// </summary>
/// <remarks>
/// A folder with the same hash as that of a replaced or deleted key is left to <see cref="PastTally"/>.
/// </remarks>
/// <param name="reader">The store.</param>
/// <param name="span">The keys.</param>
/// <param name="state">The store's state, with the revision that counts as current.</param>
/// <param name="folderOf">Returns a prefix of the key, in Latin-1.</param>
internal sealed class UnchangedFolders(
    IStoreReader reader, KeySpan span, StoreSummary state, Func<StoredKey, string> folderOf)
{
    private const int HashesMax = 1 << 24;

    // By the hash of a folder. An unchanged folder with such a hash is left to the caller too.
    private readonly BitArray _changed = new(HashesMax);

    /// <summary>Whether <see cref="CountAsync"/> has left out any folder.</summary>
    public bool HasLeftOut { get; private set; }

    /// <summary>Whether <see cref="CountAsync"/> has left out this folder.</summary>
    public bool IsLeftOut(string folder) => _changed[HashOf(folder)];

    /// <summary>Returns one exact row for each folder that it does not leave out.</summary>
    public async IAsyncEnumerable<PastRow> CountAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var change in reader.ReadChangesAsync(
            span, state.CompactRevision + 1, state.Revision, cancellation))
        {
            if (change.IsDeletion || change.Key.Version > 1)
            {
                _changed[HashOf(folderOf(change.Key))] = HasLeftOut = true;
            }
        }

        // The folders that contain the last key.
        var open = new Stack<PastRow>();
        var writers = new WriterTrail(KindTable.BuiltIn, objectsMax: 0);
        await foreach (var key in reader.ReadKeysAsync(span, state.Revision, withValues: true, cancellation))
        {
            var (text, name) = (Encoding.Latin1.GetString(key.Key.Span), folderOf(key));
            while (open.TryPeek(out var last) && !text.StartsWith(last.Name, StringComparison.Ordinal))
            {
                yield return open.Pop();
            }

            if (IsLeftOut(name))
            {
                continue;
            }

            if (open.FirstOrDefault(one => one.Name == name) is not { } row)
            {
                open.Push(row = new PastRow(name));
            }

            var isNew = key.ModRevision > state.CompactRevision;
            row.AddCurrent(key);
            row.AddStored(
                key, isDeletion: false, isNew ? writers.Next(key.Key.Span, key.Readable, hasPrevious: false) : null);
        }

        await PastTally.RequireSameHistoryAsync(reader, state, cancellation);
        foreach (var row in open)
        {
            yield return row;
        }
    }

    private static int HashOf(string folder) => folder.GetHashCode(StringComparison.Ordinal) & (HashesMax - 1);
}
