using System.Runtime.InteropServices;
using Netcd.Base.Protobuf;

namespace Netcd.State.Machine.Requests;

/// <summary>etcdserverpb.RequestOp: its kind and the bytes of the request inside.</summary>
[StructLayout(LayoutKind.Auto)]
public ref struct RequestOpView
{
    public RequestOpKind Kind;

    /// <summary>The inner request, to be parsed by the view for its <see cref="Kind"/>.</summary>
    public ReadOnlySpan<byte> Message;

    /// <summary>If there are several members, the last one counts, without merging, as in Go's decoder.</summary>
    /// <inheritdoc cref="RangeRequestView.Parse"/>
    public static RequestOpView Parse(ReadOnlySpan<byte> message)
    {
        var view = default(RequestOpView);
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field is >= 1 and <= 4 && wireType == WireType.Bytes)
            {
                view.Message = reader.ReadBytes(wireType);
                view.Kind = (RequestOpKind)field;
            }
            else
            {
                reader.Skip(wireType);
            }
        }

        return view;
    }
}

/// <summary>Which member of etcdserverpb.RequestOp is set; the value is the field number.</summary>
public enum RequestOpKind
{
    /// <summary>No member: the API rejects it, but an entry in the log may still contain it.</summary>
    None = 0,
    Range = 1,
    Put = 2,
    DeleteRange = 3,
    Txn = 4,
}
