using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Protobuf;

namespace Netcd.State.Machine.Requests;

/// <summary>etcdserverpb.PutRequest read in place: the spans are slices of the parsed message.</summary>
/// <remarks>
/// The views of requests expect the canonical form, which is the only one that handlers get. Entries of etcd members
/// have that form too, and their unknown fields are skipped.
/// </remarks>
[StructLayout(LayoutKind.Auto)]
public ref struct PutRequestView
{
    public ReadOnlySpan<byte> Key;
    public ReadOnlySpan<byte> Value;
    public LeaseId Lease;
    public bool PreviousWanted;
    public bool IgnoreValue;
    public bool IgnoreLease;

    /// <inheritdoc cref="RangeRequestView.Parse"/>
    public static PutRequestView Parse(ReadOnlySpan<byte> message)
    {
        var view = default(PutRequestView);
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field, wireType)
            {
                case (1, WireType.Bytes):
                    view.Key = reader.ReadBytes(wireType);
                    break;
                case (2, WireType.Bytes):
                    view.Value = reader.ReadBytes(wireType);
                    break;
                case (3, WireType.Varint):
                    view.Lease = new LeaseId(reader.ReadInt64(wireType));
                    break;
                case (4, WireType.Varint):
                    view.PreviousWanted = reader.ReadBool(wireType);
                    break;
                case (5, WireType.Varint):
                    view.IgnoreValue = reader.ReadBool(wireType);
                    break;
                case (6, WireType.Varint):
                    view.IgnoreLease = reader.ReadBool(wireType);
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return view;
    }
}
