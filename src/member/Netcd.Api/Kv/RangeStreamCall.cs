using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Validation;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.Protobuf;
using Netcd.Grpc;
using Netcd.Server.Loops;
using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;

namespace Netcd.Api.Kv;

/// <summary>
/// Reads a range in chunks, all at the revision of the first one. The first chunk has ten keys. The number then grows
/// or shrinks, so that a chunk is about as long as the largest request. All chunks except the last contain only kvs.
/// Upstream (3.7): rangeStream in server/etcdserver/v3_server.go.
/// </summary>
/// <remarks>
/// Each chunk is a read of its own, so orders other than that of the keys are refused, and a compaction ends the stream
/// with its error.
/// </remarks>
internal sealed class RangeStreamCall : PumpedCall, IReadWaiter
{
    private const int RangeResponseField = 1;
    private const int CountField = 4;
    private const int MoreField = 3;
    private const long FirstChunkKeys = 10;

    // Maximum size of a chunk with several keys, as a multiple of the largest request.
    private const long ChunkFactorMax = 4;

    private byte[] _request = [];
    private byte[] _nextKey = [];
    private CallerIdentity _caller;
    private long _revision;
    private long _headerRevision;
    private Term _headerTerm;
    private long _chunkKeys = FirstChunkKeys;
    private long _sent;
    private bool _isAdmitted;
    private bool _isEnded;

    public RangeStreamCall(RangeStreamMethod method, StreamOut output, in CallHead head)
        : base(method, output, RequestShapes.RangeRequest, head)
    {
    }

    void IReadWaiter.Ready() => Start();

    void IReadWaiter.Refused(Refusal refusal) => Finish(ErrorTable.For(refusal));

    protected override void Receive(ReadOnlySpan<byte> message)
    {
        var request = RangeRequestView.Parse(message);
        var refusal = RequestRules.Check(request);

        // Each chunk continues after the last key. A target without an order means ascending, as in Range.
        if (refusal is null && (request.SortTarget != SortTarget.Key || request.SortOrder == SortOrder.Descend))
        {
            refusal = ErrorTable.StreamSortUnsupported;
        }

        if (refusal is null && request.HasRevisionFilter)
        {
            refusal = ErrorTable.StreamFilterUnsupported;
        }

        if (refusal is not null)
        {
            Finish(refusal);
            return;
        }

        _request = message.ToArray();
        _nextKey = request.Key.ToArray();
        _revision = request.Revision;
        if (request.IsSerializable || Api.Member.TryReadIndexNow())
        {
            Start();
        }
        else
        {
            Api.Member.ReadIndex(this);
        }
    }

    protected override bool TryMakeNext()
    {
        if (_isEnded)
        {
            Finish(Status.OK);
            return false;
        }

        if (!_isAdmitted && Admit(out _caller) is { } stranger)
        {
            Finish(stranger);
            return false;
        }

        _isAdmitted = true;

        // Check the permissions for each chunk, so that revoking one ends the stream.
        var request = RangeRequestView.Parse(_request);
        if (Api.Reads.Check(_caller, request.Key, request.RangeEnd, out var judged) is { } refusal)
        {
            Finish(refusal);
            return false;
        }

        var limit = request.Limit > 0 ? request.Limit : long.MaxValue;
        var query = RangeAnswer.Query(request) with
        {
            Key = _nextKey,
            Revision = _revision,
            Limit = Math.Min(_chunkKeys, limit - _sent),
        };
        _headerTerm = _headerRevision == 0 ? Api.Member.AppliedTerm : _headerTerm;
        var status = Api.Member.Store.Range(query, out var selection);
        if (status != StoreStatus.Ok || selection is null)
        {
            Finish(ErrorTable.For(RangeAnswer.RefusalOf(status)));
            return false;
        }

        try
        {
            if (Api.Reads.CheckAgain(judged) is { } changed)
            {
                Finish(changed);
                return false;
            }

            if (selection.KvCount <= 1 || selection.KvsLengthBytes <= ChunkFactorMax * Api.Options.MaxRequestBytes)
            {
                OfferChunk(selection, limit);
                return true;
            }

            // Short values made the chunks grow, but long ones follow.
            _chunkKeys = selection.KvCount / 2;
        }
        finally
        {
            selection.Release();
        }

        return TryMakeNext();
    }

    protected override void Release()
    {
        // Nothing is held between chunks.
    }

    private void OfferChunk(RangeSelection selection, long limit)
    {
        if (_headerRevision == 0)
        {
            _headerRevision = selection.HeaderRevision;
            _revision = _revision <= 0 ? _headerRevision : _revision;
        }

        // The selection counts all keys from the chunk's first one on.
        var count = _sent + selection.Count;
        _sent += selection.KvCount;
        _isEnded = !selection.More || _sent == limit;
        if (selection.More)
        {
            var last = selection.KeyValueAt(selection.KvCount - 1).Key;
            _nextKey = [.. last, 0];
        }

        var kvs = checked((int)selection.KvsLengthBytes);
        AdjustChunk(kvs);
        Offer(selection, kvs, count);
    }

    private void Offer(RangeSelection selection, int kvs, long count)
    {
        var tailSize = _isEnded ? ProtoSize.Bool(MoreField, selection.More) + ProtoSize.Int64(CountField, count) : 0;
        var headerSize = _isEnded ? Api.Header.Size(_headerRevision, _headerTerm) : 0;
        Span<byte> head = stackalloc byte[96];
        var writer = new ProtoWriter(head);
        writer.DelimitedHeader(RangeResponseField, headerSize + kvs + tailSize);
        if (_isEnded)
        {
            Api.Header.Write(ref writer, _headerRevision, _headerTerm);
        }

        var body = SharedBytes.Rent(kvs + tailSize);
        var filled = selection.Fill(body.Span[..kvs]);
        Invariant.Check(filled == kvs);
        if (_isEnded)
        {
            var tail = new ProtoWriter(body.Span[kvs..]);
            tail.Bool(MoreField, selection.More);
            tail.Int64(CountField, count);
        }

        Offer(head[..writer.Position], body);
    }

    /// <summary>
    /// Adjusts the number of keys if the chunk was smaller than half of the largest request, or larger than twice its
    /// size.
    /// </summary>
    private void AdjustChunk(int bytes)
    {
        if (bytes < Api.Options.MaxRequestBytes / 2)
        {
            _chunkKeys *= 2;
        }
        else if (bytes > Api.Options.MaxRequestBytes * 2L)
        {
            _chunkKeys = Math.Max(1, _chunkKeys / 2);
        }
    }
}
