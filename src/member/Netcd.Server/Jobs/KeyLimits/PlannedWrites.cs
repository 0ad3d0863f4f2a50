using Netcd.Base;
using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Requests;
using Netcd.Store.Indexing;

namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>The keys that a put or a transaction would write in one state of the store.</summary>
internal sealed class PlannedWrites
{
    // In the end these are sorted, and do not overlap. An end of one zero byte means that there is none.
    private List<(byte[] Key, byte[] End)> _deleted = [];

    /// <summary>Without those that keep a value or a lease, because they fail if the key does not exist.</summary>
    public List<byte[]> Puts { get; } = [];

    public static PlannedWrites Of(IKeyValueView view, InternalRequestKind kind, ReadOnlySpan<byte> message)
    {
        var writes = new PlannedWrites();
        if (kind == InternalRequestKind.Put)
        {
            writes.Add(PutRequestView.Parse(message));
            return writes;
        }

        var (path, position) = (new List<bool>(), 0);
        TxnPlan.Decide(view, TxnRequestView.Parse(message), path);
        writes.Add(TxnRequestView.Parse(message), path, ref position);
        writes.MergeDeletions();
        return writes;
    }

    /// <summary>Returns the parts of a range that are deleted.</summary>
    public IEnumerable<(byte[] Key, byte[] End)> DeletedIn(byte[] key, byte[] end)
    {
        var (first, last) = (0, _deleted.Count);
        while (first < last)
        {
            var middle = (first + last) / 2;
            (first, last) = IsBefore(key, _deleted[middle].End) ? (first, middle) : (middle + 1, last);
        }

        for (; first < _deleted.Count && IsBefore(_deleted[first].Key, end); first++)
        {
            var range = _deleted[first];
            yield return (
                KeyComparer.Instance.Compare(range.Key, key) > 0 ? range.Key : key,
                range.End is not [0] && IsBefore(range.End, end) ? range.End : end);
        }
    }

    private static bool IsBefore(byte[] key, byte[] end) => end is [0] || KeyComparer.Instance.Compare(key, end) < 0;

    private void Add(in PutRequestView put)
    {
        if (!put.IgnoreValue && !put.IgnoreLease)
        {
            Puts.Add(put.Key.ToArray());
        }
    }

    private void Add(in DeleteRangeRequestView delete)
    {
        if (!new RequestedRange(delete.Key, delete.RangeEnd).IsEmpty)
        {
            _deleted.Add((delete.Key.ToArray(), delete.RangeEnd.IsEmpty ? [.. delete.Key, 0] : [.. delete.RangeEnd]));
        }
    }

    private void Add(in TxnRequestView txn, List<bool> path, ref int position)
    {
        foreach (var message in txn.Branch(path[position++]))
        {
            var operation = RequestOpView.Parse(message);
            if (operation.Kind == RequestOpKind.Put)
            {
                Add(PutRequestView.Parse(operation.Message));
            }
            else if (operation.Kind == RequestOpKind.DeleteRange)
            {
                Add(DeleteRangeRequestView.Parse(operation.Message));
            }
            else if (operation.Kind == RequestOpKind.Txn)
            {
                Add(TxnRequestView.Parse(operation.Message), path, ref position);
            }
        }
    }

    private void MergeDeletions()
    {
        List<(byte[] Key, byte[] End)> merged = [];
        foreach (var range in _deleted.OrderBy(static range => range.Key, KeyComparer.Instance))
        {
            if (merged.Count == 0 || !IsBefore(range.Key, merged[^1].End))
            {
                merged.Add(range);
            }
            else if (merged[^1].End is not [0] && IsBefore(merged[^1].End, range.End))
            {
                merged[^1] = (merged[^1].Key, range.End);
            }
        }

        _deleted = merged;
    }
}
