using System.Text;
using Google.Protobuf;
using Netcd.Base;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Checking;
using Netcd.Simulation.Model;
using Netcd.Simulation.Running;
using static Netcd.Proto.EtcdServer.Compare.Types;
using static Netcd.Proto.EtcdServer.RangeRequest.Types;

namespace Netcd.Simulation.Clients.Operations;

/// <summary>Draws keys, values and requests. It looks at the model, so that revisions and comparisons are near the truth.</summary>
internal sealed class KeyRequests
{
    // After so many bytes on the wire, values are small, to keep a run short.
    private const long BytesMax = 6 << 20;

    private static readonly byte[] Letters = DrawLetters();

    private readonly ClientSide _side;
    private readonly Prng _prng;
    private readonly ByteString[] _keys;
    private readonly int _hotPercent;
    private readonly int _largePercent;

    public KeyRequests(ClientSide side)
    {
        (_side, _prng) = (side, side.Prng);
        _keys = [.. Enumerable.Range(0, side.Plan.Keys).Select(DrawKey)];
        if (side.World.Setup.HasKeyLimits && _keys.Length > 2)
        {
            _keys[2] = KeyLimitCheck.Announcement;
        }

        _hotPercent = _prng.Pick([0, 30, 80]);
        _largePercent = _prng.Wild(3, 60);
    }

    public IReadOnlyList<ByteString> Keys => _keys;

    /// <summary>Leases that clients may attach keys to. Some have ended.</summary>
    public List<long> Leases { get; } = [];

    private Moment Now => _side.Model.Now;

    public ByteString Key() => _keys[_prng.Next(_prng.Percent(_hotPercent) ? Math.Min(3, _keys.Length) : _keys.Length) * 7919 % _keys.Length];

    public ByteString Value()
    {
        var most = _side.Network.Bytes < BytesMax && _prng.Percent(_largePercent) ? _side.Plan.ValueBytesMax : Math.Min(40, _side.Plan.ValueBytesMax);
        return Value(_prng.Percent(30) ? _prng.Next(most / 2, most) : _prng.Wild(0, most));
    }

    public ByteString Value(int length) => UnsafeByteOperations.UnsafeWrap(Letters.AsMemory(_prng.Next(Letters.Length - length), length));

    public long Lease() => Leases.Count == 0 ? _prng.Next(1, 3) : Leases[^_prng.Wild(1, Leases.Count)];

    /// <summary>A range that is not empty, and has an end.</summary>
    public ModelRange Bounded(int keysMax = int.MaxValue)
    {
        var length = _prng.Wild(1, Math.Min(keysMax, _keys.Length));
        var first = _prng.Next(_keys.Length - length + 1);
        return new ModelRange(_keys[first], first + length < _keys.Length ? _keys[first + length] : ByteString.CopyFromUtf8("l"));
    }

    public ModelRange Span() => _prng.Next(10) switch
    {
        0 or 1 => ModelRange.All,
        2 => new ModelRange(Key(), ModelRange.Zero),
        3 => new ModelRange(ByteString.CopyFromUtf8("k"), ByteString.CopyFromUtf8("l")),
        4 when !_side.Plan.HasUsers => new ModelRange(Key(), Key()),
        _ => Bounded(),
    };

    /// <summary>A revision near the present one, near the compacted one, or between them.</summary>
    public long Revision()
    {
        var (now, compacted) = (Now.Revision, Math.Max(1, Now.CompactRevision));
        return Math.Max(1, _prng.Next(10) switch
        {
            0 => now + _prng.Next(3),
            1 or 2 => compacted + _prng.Next(-1, 1),
            3 or 4 or 5 => now - _prng.Wild(0L, now - compacted),
            _ => _prng.Next((int)compacted, (int)now),
        });
    }

    public PutRequest Put(ByteString key)
    {
        var put = new PutRequest { Key = key, PrevKv = _prng.Percent(30), IgnoreValue = _prng.Percent(4), IgnoreLease = _prng.Percent(4) };
        put.Value = put.IgnoreValue ? ByteString.Empty : Value();
        put.Lease = !put.IgnoreLease && _prng.Percent(Leases.Count > 0 ? 20 : 1) ? Lease() : 0;
        return put;
    }

    public DeleteRangeRequest Delete(ModelRange span) => new() { Key = span.Key, RangeEnd = span.End, PrevKv = _prng.Percent(40) };

    public RangeRequest Range(ModelRange span)
    {
        var range = new RangeRequest
        {
            Key = span.Key,
            RangeEnd = span.End,
            Serializable = _prng.Percent(35),
            Revision = _prng.Percent(25) ? Revision() : 0,
            KeysOnly = _prng.Percent(_side.Network.Bytes < 2 * BytesMax ? 10 : 90),
            CountOnly = _prng.Percent(8),
            Limit = _prng.Percent(span.End.IsEmpty ? 3 : 45) ? _prng.Wild(1, _keys.Length) : 0,
        };
        if (_prng.Percent(span.End.IsEmpty ? 3 : 25))
        {
            (range.SortOrder, range.SortTarget) = ((SortOrder)_prng.Next(3), (SortTarget)_prng.Next(5));
        }

        if (_prng.Percent(12))
        {
            (range.MinModRevision, range.MaxModRevision, range.MinCreateRevision, range.MaxCreateRevision) = (Bound(), Bound(), Bound(), Bound());
        }

        return range;

        long Bound() => _prng.Percent(35) ? Revision() : 0;
    }

    public TxnRequest Txn(bool writes, int depth = 0)
    {
        if (writes && depth == 0 && _prng.Percent(2))
        {
            // etcd lets this through, although it may write a key twice.
            RequestOp[] both =
            [
                new() { RequestDeleteRange = Delete(new ModelRange(Key(), ModelRange.Zero)) },
                new() { RequestPut = new PutRequest { Key = Key(), Value = Value(), PrevKv = _prng.Percent(50) } },
            ];
            return new TxnRequest { Success = { _prng.Percent(50) ? both : [both[1], both[0]] } };
        }

        var txn = new TxnRequest();
        for (var left = _prng.Wild(0, 3); left > 0; left--)
        {
            txn.Compare.Add(Comparison());
        }

        for (var left = _prng.Wild(1, Math.Min(_keys.Length + 1, depth == 0 ? 10 : 3)); left > 0; left--)
        {
            (_prng.Percent(70) ? txn.Success : txn.Failure).Add(Operation(writes, depth));
        }

        return txn;
    }

    private static byte[] DrawLetters()
    {
        var prng = new Prng(0);
        return [.. Enumerable.Range(0, 1 << 20).Select(_ => (byte)prng.Next('a', 'z'))];
    }

    // In ascending order. Some end in the bytes that are special in ranges.
    private ByteString DrawKey(int number) => ByteString.CopyFrom(
    [
        .. Encoding.ASCII.GetBytes($"k{number:D3}"),
        .. Letters.AsSpan(number, _prng.Percent(50) ? 0 : _prng.Wild(0, _side.Plan.KeyBytesMax - 4)),
        .. _prng.Percent(6) ? [_prng.Pick<byte>([0, 0xFF])] : Array.Empty<byte>(),
    ]);

    private ModelRange OneOrSome(int percent) => _prng.Percent(percent) ? Bounded(keysMax: 20) : ModelRange.One(Key());

    private RequestOp Operation(bool writes, int depth) => (writes ? _prng.Next(12) : 0) switch
    {
        < 3 => new RequestOp { RequestRange = Range(_prng.Percent(15) ? Span() : OneOrSome(30)) },
        < 5 => new RequestOp { RequestDeleteRange = Delete(OneOrSome(20)) },
        < 7 when depth < 3 => new RequestOp { RequestTxn = Txn(writes, depth + 1) },
        _ => new RequestOp { RequestPut = Put(_prng.Pick(_keys)) },
    };

    private Compare Comparison()
    {
        var span = OneOrSome(15);
        var known = _side.Model.Keys.Get(span.Key, Now.Revision) ?? new();
        var off = _prng.Percent(75) ? 0 : _prng.Next(-1, 1);
        var compare = new Compare
        {
            Key = span.Key,
            RangeEnd = span.End,
            Target = (CompareTarget)_prng.Next(5),
            Result = _prng.Percent(60) ? CompareResult.Equal : (CompareResult)_prng.Next(4),
        };
        compare.MergeFrom(compare.Target switch
        {
            CompareTarget.Version => new Compare { Version = known.Version + off },
            CompareTarget.Create => new Compare { CreateRevision = known.CreateRevision + off },
            CompareTarget.Mod => new Compare { ModRevision = known.ModRevision + off },
            CompareTarget.Lease => new Compare { Lease = known.Lease + off },
            _ => new Compare { Value = off == 0 && known.Value.Length < 20_000 ? known.Value : ByteString.CopyFromUtf8("m") },
        });
        return compare;
    }
}
