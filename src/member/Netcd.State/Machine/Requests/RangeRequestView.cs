using System.Runtime.InteropServices;
using Netcd.Base.Protobuf;

namespace Netcd.State.Machine.Requests;

/// <summary>etcdserverpb.RangeRequest read in place: the spans are slices of the parsed message.</summary>
/// <remarks>
/// A range_end that is present but empty means one key. That is what protobuf defines, and what etcd does in writes. In
/// a read, etcd returns all following keys, past any permission.
/// </remarks>
[StructLayout(LayoutKind.Auto)]
public ref struct RangeRequestView
{
    public ReadOnlySpan<byte> Key;
    public ReadOnlySpan<byte> RangeEnd;

    /// <summary>Maximum number of keys; 0 or less for all.</summary>
    public long Limit;

    /// <summary>Revision to read at; 0 or less for the current one.</summary>
    public long Revision;

    public SortOrder SortOrder;
    public SortTarget SortTarget;
    public bool IsSerializable;
    public bool KeysOnly;
    public bool CountOnly;
    public long MinModRevision;
    public long MaxModRevision;
    public long MinCreateRevision;
    public long MaxCreateRevision;

    /// <summary>Whether any of the four revision bounds is set.</summary>
    public readonly bool HasRevisionFilter =>
        (MinModRevision | MaxModRevision | MinCreateRevision | MaxCreateRevision) != 0;

    /// <summary>Parses a well-formed message.</summary>
    /// <exception cref="ProtoException">The message is malformed.</exception>
    public static RangeRequestView Parse(ReadOnlySpan<byte> message)
    {
        var view = default(RangeRequestView);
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
                    view.Limit = reader.ReadInt64(wireType);
                    break;
                case (4, WireType.Varint):
                    view.Revision = reader.ReadInt64(wireType);
                    break;
                case (5, WireType.Varint):
                    view.SortOrder = (SortOrder)reader.ReadInt32(wireType);
                    break;
                case (6, WireType.Varint):
                    view.SortTarget = (SortTarget)reader.ReadInt32(wireType);
                    break;
                case (7, WireType.Varint):
                    view.IsSerializable = reader.ReadBool(wireType);
                    break;
                case (8, WireType.Varint):
                    view.KeysOnly = reader.ReadBool(wireType);
                    break;
                case (9, WireType.Varint):
                    view.CountOnly = reader.ReadBool(wireType);
                    break;
                case (10, WireType.Varint):
                    view.MinModRevision = reader.ReadInt64(wireType);
                    break;
                case (11, WireType.Varint):
                    view.MaxModRevision = reader.ReadInt64(wireType);
                    break;
                case (12, WireType.Varint):
                    view.MinCreateRevision = reader.ReadInt64(wireType);
                    break;
                case (13, WireType.Varint):
                    view.MaxCreateRevision = reader.ReadInt64(wireType);
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return view;
    }
}

/// <summary>etcdserverpb.RangeRequest.SortOrder.</summary>
public enum SortOrder
{
    None = 0,
    Ascend = 1,
    Descend = 2,
}

/// <summary>etcdserverpb.RangeRequest.SortTarget.</summary>
public enum SortTarget
{
    Key = 0,
    Version = 1,
    Create = 2,
    Mod = 3,
    Value = 4,
}
