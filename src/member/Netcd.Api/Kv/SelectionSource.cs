using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Grpc;
using Netcd.Server;
using Netcd.State.Machine.KeyValues;
using Netcd.Store.Ranges;
using Netcd.Store.Readers;

namespace Netcd.Api.Kv;

/// <summary>
/// A RangeResponse that is read from the store's pages while it is sent: the header, the stored records, each with its
/// tag and length, and then more and count.
/// </summary>
internal sealed class SelectionSource : IReplySource
{
    private readonly IMember _member;
    private readonly RangeSelection _selection;
    private readonly byte[] _head;
    private readonly byte[] _tail;
    private int _headPosition;
    private int _tailPosition;

    /// <summary>Creates a source, which takes over the selection.</summary>
    public SelectionSource(ApiContext api, RangeSelection selection, Term term)
    {
        (_member, _selection) = (api.Member, selection);
        _head = new byte[api.Header.Size(selection.HeaderRevision, term)];
        var head = new ProtoWriter(_head);
        api.Header.Write(ref head, selection.HeaderRevision, term);
        _tail = new byte[RangeAnswer.TailSize(selection)];
        var tail = new ProtoWriter(_tail);
        RangeAnswer.WriteTail(ref tail, selection);
        Length = _head.Length + selection.KvsLengthBytes + _tail.Length;
    }

    public long Length { get; }

    /// <summary>Number of keys in the range.</summary>
    public long Count => _selection.Count;

    /// <summary>Returns the length of the complete RangeResponse.</summary>
    public static long LengthOf(ApiContext api, RangeSelection selection, Term term) =>
        api.Header.Size(selection.HeaderRevision, term) + selection.KvsLengthBytes + RangeAnswer.TailSize(selection);

    /// <summary>Writes a complete RangeResponse. The span must have exactly its length.</summary>
    public static void WriteWhole(ApiContext api, RangeSelection selection, Term term, Span<byte> destination)
    {
        var head = new ProtoWriter(destination);
        api.Header.Write(ref head, selection.HeaderRevision, term);
        var kvs = (int)selection.KvsLengthBytes;
        var filled = selection.Fill(destination.Slice(head.Position, kvs));
        Invariant.Check(filled == kvs);
        var tail = new ProtoWriter(destination[(head.Position + kvs)..]);
        RangeAnswer.WriteTail(ref tail, selection);
    }

    public int Fill(Span<byte> destination)
    {
        var written = Copy(_head, ref _headPosition, destination);
        if (written < destination.Length && _selection.RemainingBytes > 0)
        {
            written += FillRecords(destination[written..]);
        }

        if (_selection.RemainingBytes == 0)
        {
            written += Copy(_tail, ref _tailPosition, destination[written..]);
        }

        return written;
    }

    public void Release() => _selection.Release();

    private int FillRecords(Span<byte> destination)
    {
        try
        {
            return _selection.Fill(destination);
        }
        catch (ReaderEndedException)
        {
            throw new ReplyEndedException(ErrorTable.ListEnded);
        }
        catch (CorruptionException damage)
        {
            throw DamageStatus.Ending(_member, damage);
        }
    }

    private static int Copy(byte[] part, ref int position, Span<byte> destination)
    {
        var count = Math.Min(part.Length - position, destination.Length);
        part.AsSpan(position, count).CopyTo(destination);
        position += count;
        return count;
    }
}
