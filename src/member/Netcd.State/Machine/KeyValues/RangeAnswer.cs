using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;

namespace Netcd.State.Machine.KeyValues;

/// <summary>Converts a RangeRequest to the store's query, and its selection to the fields of a RangeResponse.</summary>
public static class RangeAnswer
{
    private const int HeaderField = 1;
    private const int MoreField = 3;
    private const int CountField = 4;
    private const int RevisionField = 3;

    public static RangeQuery Query(in RangeRequestView request) => new()
    {
        Key = request.Key,
        RangeEnd = request.RangeEnd,
        Revision = request.Revision,
        Limit = request.Limit,
        SortOrder = (RangeSortOrder)request.SortOrder,
        SortTarget = (RangeSortTarget)request.SortTarget,
        CountOnly = request.CountOnly,
        KeysOnly = request.KeysOnly,
        MinModRevision = request.MinModRevision,
        MaxModRevision = request.MaxModRevision,
        MinCreateRevision = request.MinCreateRevision,
        MaxCreateRevision = request.MaxCreateRevision,
    };

    public static Refusal RefusalOf(StoreStatus status) => status switch
    {
        StoreStatus.Ok => Refusal.None,
        StoreStatus.Compacted => Refusal.Compacted,
        _ => Refusal.FutureRevision,
    };

    /// <summary>Length of the fields after kvs: more and count.</summary>
    public static int TailSize(RangeSelection selection) =>
        ProtoSize.Bool(MoreField, selection.More) + ProtoSize.Int64(CountField, selection.Count);

    public static void WriteTail(ref ProtoWriter writer, RangeSelection selection)
    {
        writer.Bool(MoreField, selection.More);
        writer.Int64(CountField, selection.Count);
    }

    /// <summary>Length of a RangeResponse inside a transaction, whose header only has the revision.</summary>
    public static long NestedSize(RangeSelection selection, long revision) =>
        ProtoSize.Delimited(HeaderField, ProtoSize.Int64(RevisionField, revision))
            + selection.KvsLengthBytes + TailSize(selection);

    /// <summary>Writes such a response. The body takes ownership of the selection.</summary>
    internal static void WriteNested(BodyWriter body, RangeSelection selection, long revision)
    {
        if (!body.Copies(selection.KvsLengthBytes))
        {
            body.DelimitedHeader(HeaderField, ProtoSize.Int64(RevisionField, revision));
            body.Int64(RevisionField, revision);
            var (more, count) = (selection.More, selection.Count);
            body.Records(selection);
            body.Bool(MoreField, more);
            body.Int64(CountField, count);
            return;
        }

        try
        {
            WriteNested(body.Reserve((int)NestedSize(selection, revision)), selection, revision);
        }
        finally
        {
            selection.Release();
        }
    }

    private static void WriteNested(Span<byte> destination, RangeSelection selection, long revision)
    {
        var writer = new ProtoWriter(destination);
        writer.DelimitedHeader(HeaderField, ProtoSize.Int64(RevisionField, revision));
        writer.Int64(RevisionField, revision);
        var kvs = (int)selection.KvsLengthBytes;
        var filled = selection.Fill(destination.Slice(writer.Position, kvs));
        Invariant.Check(filled == kvs);
        var tail = new ProtoWriter(destination[(writer.Position + kvs)..]);
        WriteTail(ref tail, selection);
    }
}
