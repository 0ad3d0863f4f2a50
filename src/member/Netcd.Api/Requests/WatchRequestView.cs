using System.Runtime.InteropServices;
using Netcd.Base.Protobuf;

namespace Netcd.Api.Requests;

/// <summary>
/// Reads an etcdserverpb.WatchRequest: its kind and the bytes of the inner request. If several fields are set, the last
/// one counts.
/// </summary>
[StructLayout(LayoutKind.Auto)]
internal ref struct WatchRequestView
{
    public WatchRequestKind Kind;
    public ReadOnlySpan<byte> Message;

    public static WatchRequestView Parse(ReadOnlySpan<byte> message)
    {
        var view = default(WatchRequestView);
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field is >= 1 and <= 3)
            {
                view.Message = reader.ReadBytes(wireType);
                view.Kind = (WatchRequestKind)field;
            }
            else
            {
                reader.Skip(wireType);
            }
        }

        return view;
    }

    /// <summary>Returns the watch ID in a WatchCancelRequest.</summary>
    public static long ParseCancel(ReadOnlySpan<byte> message)
    {
        var id = 0L;
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field == 1)
            {
                id = reader.ReadInt64(wireType);
            }
            else
            {
                reader.Skip(wireType);
            }
        }

        return id;
    }
}

/// <summary>The field that is set in an etcdserverpb.WatchRequest. The value is the field number.</summary>
internal enum WatchRequestKind
{
    None = 0,
    Create = 1,
    Cancel = 2,
    Progress = 3,
}
