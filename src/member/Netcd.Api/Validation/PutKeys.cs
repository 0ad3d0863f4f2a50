using System.Runtime.InteropServices;
using Netcd.Base.Buffers;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Validation;

/// <summary>
/// The keys that a branch of a transaction puts at any depth, in order, each with the number of operations that claim
/// it. A key's position is its rank. Finding, claiming and asking take logarithmic time, also for ranges.
/// </summary>
internal sealed class PutKeys : IComparer<PutKeys.Slice>, IDisposable
{
    private readonly byte[] _bytes;
    private readonly Slice[] _keys;

    // A Fenwick tree of the differences between the counts of neighbours.
    private readonly int[] _claims;
    private int _count;
    private int _length;

    public PutKeys(RepeatedMessages branch)
    {
        Collect(branch, bytes: [], keys: []);
        _bytes = Pool.Rent<byte>(_length);
        _keys = Pool.Rent<Slice>(_count);
        _claims = Pool.Rent<int>(_count + 1);
        _claims.AsSpan(0, _count + 1).Clear();
        (_count, _length) = (0, 0);
        Collect(branch, _bytes, _keys);
        Array.Sort(_keys, 0, _count, this);
    }

    /// <summary>Number of comparisons of keys and of claims so far.</summary>
    public long Steps { get; private set; }

    /// <summary>Returns the number of keys before this one.</summary>
    public int RankOf(ReadOnlySpan<byte> key)
    {
        var (low, high) = (0, _count);
        while (low < high)
        {
            Steps++;
            var middle = (low + high) >>> 1;
            (low, high) = BytesOf(_keys[middle]).SequenceCompareTo(key) < 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    public bool IsAt(int rank, ReadOnlySpan<byte> key) => rank < _count && BytesOf(_keys[rank]).SequenceEqual(key);

    /// <summary>Changes the number of claims of the keys from one rank up to another.</summary>
    public void Claim(int from, int to, int change)
    {
        Steps++;
        AddFrom(from, change);
        AddFrom(to, -change);
    }

    public bool IsClaimed(int rank)
    {
        var claims = 0;
        for (var i = rank + 1; i > 0; i -= i & -i)
        {
            claims += _claims[i];
        }

        return claims > 0;
    }

    public void Dispose()
    {
        Pool.Return(_bytes);
        Pool.Return(_keys);
        Pool.Return(_claims);
    }

    int IComparer<Slice>.Compare(Slice x, Slice y)
    {
        Steps++;
        return BytesOf(x).SequenceCompareTo(BytesOf(y));
    }

    private ReadOnlySpan<byte> BytesOf(Slice key) => _bytes.AsSpan(key.Start, key.Length);

    private void AddFrom(int rank, int change)
    {
        for (var i = rank + 1; i <= _count; i += i & -i)
        {
            _claims[i] += change;
        }
    }

    // Without room for the keys, it only measures them.
    private void Collect(RepeatedMessages operations, Span<byte> bytes, Span<Slice> keys)
    {
        foreach (var message in operations)
        {
            var operation = RequestOpView.Parse(message);
            if (operation.Kind == RequestOpKind.Txn)
            {
                var nested = TxnRequestView.Parse(operation.Message);
                Collect(nested.Success, bytes, keys);
                Collect(nested.Failure, bytes, keys);
            }
            else if (operation.Kind == RequestOpKind.Put)
            {
                var key = PutRequestView.Parse(operation.Message).Key;
                if (!keys.IsEmpty)
                {
                    key.CopyTo(bytes[_length..]);
                    keys[_count] = new Slice(_length, key.Length);
                }

                _count++;
                _length += key.Length;
            }
        }
    }

    [StructLayout(LayoutKind.Auto)]
    internal readonly record struct Slice(int Start, int Length);
}
