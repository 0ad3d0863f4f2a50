using System.Runtime.InteropServices;
using Netcd.Base.Protobuf;

namespace Netcd.State.Machine.Requests;

/// <summary>etcdserverpb.DeleteRangeRequest read in place: the spans are slices of the parsed message.</summary>
[StructLayout(LayoutKind.Auto)]
public ref struct DeleteRangeRequestView
{
    public ReadOnlySpan<byte> Key;
    public ReadOnlySpan<byte> RangeEnd;
    public bool PreviousWanted;

    /// <inheritdoc cref="RangeRequestView.Parse"/>
    public static DeleteRangeRequestView Parse(ReadOnlySpan<byte> message)
    {
        var view = default(DeleteRangeRequestView);
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field, wireType)
            {
                case (1, WireType.Bytes):
                    view.Key = reader.ReadBytes(wireType);
                    break;
                case (2, WireType.Bytes):
                    view.RangeEnd = reader.ReadBytes(wireType);
                    break;
                case (3, WireType.Varint):
                    view.PreviousWanted = reader.ReadBool(wireType);
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return view;
    }
}
