using System.Runtime.InteropServices;
using Netcd.Base.Protobuf;

namespace Netcd.State.Machine.Requests;

/// <summary>
/// etcdserverpb.InternalRaftRequest read in place: the data of a normal log entry. The inner request is in its
/// canonical form, and may have unknown fields. For etcd 3.7 these include known numbers with another wire type, so all
/// views skip those. In logs of earlier netcd releases the request has the client's bytes.
/// </summary>
[StructLayout(LayoutKind.Auto)]
public ref struct InternalRequestView
{
    /// <summary>
    /// The id that matches an applied entry with its waiting proposer: that of the header, or the old one at the top
    /// level.
    /// </summary>
    public ulong Id;

    /// <summary>The caller's name in UTF-8; empty while auth is off.</summary>
    public ReadOnlySpan<byte> UserName;

    /// <summary>The auth store's revision when the request was permitted.</summary>
    public ulong AuthRevision;

    public InternalRequestKind Kind;

    /// <summary>
    /// The oldest etcd release, which a netcd member announces to the others (see
    /// <see cref="InternalRequestEncoder.EncodeOldestEtcd"/>); null in all other entries.
    /// </summary>
    public uint? OldestEtcd;

    /// <summary>The inner request, to be parsed by the view for its <see cref="Kind"/>.</summary>
    public ReadOnlySpan<byte> Message;

    /// <inheritdoc cref="RangeRequestView.Parse"/>
    public static InternalRequestView Parse(ReadOnlySpan<byte> message)
    {
        var view = default(InternalRequestView);
        var legacyId = 0UL;
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case 1:
                    legacyId = reader.ReadUInt64(wireType);
                    break;
                case 100:
                    ParseHeader(reader.ReadBytes(wireType), ref view);
                    break;
                case (>= 2 and <= 11) or (>= 1000 and <= 1302) or 9900:
                    view.Message = reader.ReadBytes(wireType);
                    view.Kind = (InternalRequestKind)field;
                    break;
                case InternalRequestEncoder.OldestEtcdField:
                    view.OldestEtcd = (uint)(reader.ReadUInt64(wireType) - 1);
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        if (legacyId != 0)
        {
            view.Id = legacyId;
        }

        return view;
    }

    /// <summary>Returns the kind of request in an entry. For most entries it reads only the first byte.</summary>
    public static InternalRequestKind KindOf(ReadOnlySpan<byte> message)
    {
        // All releases write the fields in ascending order, so these requests come before the header.
        var first = message.IsEmpty ? 0 : message[0];
        return (first & 7) == (int)WireType.Bytes && (InternalRequestKind)(first >> 3)
            is >= InternalRequestKind.Range and <= InternalRequestKind.Alarm and var kind
            ? kind
            : ParseKind(message);
    }

    private static InternalRequestKind ParseKind(ReadOnlySpan<byte> message)
    {
        try
        {
            return Parse(message).Kind;
        }
        catch (ProtoException)
        {
            return InternalRequestKind.V2;
        }
    }

    private static void ParseHeader(ReadOnlySpan<byte> message, ref InternalRequestView view)
    {
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case 1:
                    view.Id = reader.ReadUInt64(wireType);
                    break;
                case 2:
                    view.UserName = reader.ReadBytes(wireType);
                    break;
                case 3:
                    view.AuthRevision = reader.ReadUInt64(wireType);
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }
    }
}
