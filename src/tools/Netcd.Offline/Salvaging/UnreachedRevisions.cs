using Netcd.Base;
using Netcd.Base.Records;
using Netcd.State.Machine.Requests;

namespace Netcd.Offline.Salvaging;

/// <summary>
/// Notices clients that have seen revisions which the replay has not reached. Then the store had other writes than
/// those in the log, as when its database was copied into a new data directory. One such revision proves nothing, for a
/// client may have it from an earlier cluster. But it learns a higher one for the same key only from a write.
/// </summary>
internal sealed class UnreachedRevisions
{
    private const int KeysMax = 10_000;

    private readonly Dictionary<byte[], long>.AlternateLookup<ReadOnlySpan<byte>> _compared =
        new Dictionary<byte[], long>(KeyComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();

    /// <summary>The first entry that shows it; null if none does.</summary>
    internal LogIndex? FoundAt { get; private set; }

    /// <param name="entry">The next entry.</param>
    /// <param name="revision">The replay's revision before it.</param>
    internal void Check(in Entry entry, long revision)
    {
        if (FoundAt is not null || LoggedWrites.RequestOf(entry) is not { Kind: InternalRequestKind.Txn } request)
        {
            return;
        }

        foreach (var part in TxnRequestView.Parse(request.Message).Compares)
        {
            if (CompareView.Parse(part) is not { Target: CompareTarget.Mod, Result: CompareResult.Equal } compare
                || compare.Number <= revision)
            {
                continue;
            }

            FoundAt = _compared.TryGetValue(compare.Key, out var earlier) && earlier < compare.Number
                ? entry.Index
                : FoundAt;
            if (_compared.Dictionary.Count == KeysMax)
            {
                _compared.Dictionary.Clear();
            }

            _compared[compare.Key] = compare.Number;
        }
    }
}
