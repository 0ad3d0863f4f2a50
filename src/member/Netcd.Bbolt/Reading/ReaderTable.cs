using Netcd.Base;

namespace Netcd.Bbolt.Reading;

/// <summary>
/// The committed states that open read transactions pin. Guarded by the database's lock. New readers always pin the
/// newest state, so the list is in ascending order; it has only a handful of elements.
/// </summary>
internal sealed class ReaderTable
{
    // Invariant: ascending by TxId, counts positive.
    private readonly List<(ulong TxId, int Count)> _pinned = [];

    /// <summary>Changes whenever a state is no longer pinned, because its pages may be free then.</summary>
    public long ReleaseVersion { get; private set; }

    public int Count { get; private set; }

    public void Add(ulong txId)
    {
        Count++;
        if (_pinned.Count > 0 && _pinned[^1].TxId == txId)
        {
            _pinned[^1] = (txId, _pinned[^1].Count + 1);
            return;
        }

        Invariant.Check(_pinned.Count == 0 || _pinned[^1].TxId < txId, $"reader {txId} is older than the last");
        _pinned.Add((txId, 1));
    }

    public void Remove(ulong txId)
    {
        var index = _pinned.FindIndex(pinned => pinned.TxId == txId);
        Invariant.Check(index >= 0, $"reader {txId} is not open");
        Count--;
        if (_pinned[index].Count > 1)
        {
            _pinned[index] = (txId, _pinned[index].Count - 1);
            return;
        }

        _pinned.RemoveAt(index);
        ReleaseVersion++;
    }

    /// <summary>The pinned transaction numbers, ascending.</summary>
    public ulong[] ToArray() => _pinned.ConvertAll(pinned => pinned.TxId).ToArray();
}
