using Google.Protobuf;
using Netcd.Proto.EtcdServer;

namespace Netcd.Simulation.Model;

/// <summary>The request in an entry.</summary>
/// <param name="Header">Names the user.</param>
/// <param name="Field">The request's field in InternalRaftRequest.</param>
/// <param name="Bytes">The request as it is in the log.</param>
/// <param name="Message">The request.</param>
internal sealed record LoggedRequest(RequestHeader Header, int Field, ByteString Bytes, IMessage Message)
{
    private const byte IdTag = 0x08;

    /// <summary>Reads the data of a normal entry that is not empty.</summary>
    public static LoggedRequest Parse(byte[] data)
    {
        // Only requests of API version 2 begin with an id.
        if (data[0] == IdTag)
        {
            return new LoggedRequest(new RequestHeader(), InternalRaftRequest.V2FieldNumber, ByteString.Empty, Request.Parser.ParseFrom(data));
        }

        var (header, field, bytes) = (new RequestHeader(), 0, ByteString.Empty);
        using var input = new CodedInputStream(data);
        for (uint tag; (tag = input.ReadTag()) != 0;)
        {
            var number = WireFormat.GetTagFieldNumber(tag);
            if (number == InternalRaftRequest.HeaderFieldNumber)
            {
                input.ReadMessage(header);
            }
            else if (WireFormat.GetTagWireType(tag) == WireFormat.WireType.LengthDelimited)
            {
                (field, bytes) = (number, input.ReadBytes());
            }
            else
            {
                input.SkipLastField();
            }
        }

        return new LoggedRequest(header, field, bytes, InternalRaftRequest.Descriptor.Fields[field].MessageType.Parser.ParseFrom(bytes));
    }

    /// <summary>
    /// Returns a transaction as netcd logs it: each read of the first level that names a revision is nested, with an
    /// empty operation as a mark. etcd members would otherwise skip it, and decide differently.
    /// </summary>
    public static TxnRequest Wrap(TxnRequest txn) => Map(txn, static operation => operation.RequestRange is { Revision: not 0 }
        ? new RequestOp { RequestTxn = new TxnRequest { Success = { operation }, Failure = { new RequestOp() } } }
        : operation);

    /// <summary>Undoes <see cref="Wrap"/>.</summary>
    public static TxnRequest Unwrap(TxnRequest txn) => Map(txn, static operation =>
        operation.RequestTxn is { Success: [var read], Failure: [{ RequestCase: RequestOp.RequestOneofCase.None }] } ? read : operation);

    private static TxnRequest Map(TxnRequest txn, Func<RequestOp, RequestOp> map) =>
        new() { Compare = { txn.Compare }, Success = { txn.Success.Select(map) }, Failure = { txn.Failure.Select(map) } };
}
