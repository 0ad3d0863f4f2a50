using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Protobuf;

namespace Netcd.State.Machine.Requests;

/// <summary>etcdserverpb.AlarmRequest. The member may not exist, and the action may be outside of the enum.</summary>
[StructLayout(LayoutKind.Auto)]
public struct AlarmRequestView
{
    public AlarmAction Action;
    public MemberId Member;
    public AlarmType Alarm;

    /// <inheritdoc cref="RangeRequestView.Parse"/>
    public static AlarmRequestView Parse(ReadOnlySpan<byte> message)
    {
        var view = default(AlarmRequestView);
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field, wireType)
            {
                case (1, WireType.Varint):
                    view.Action = (AlarmAction)reader.ReadInt32(wireType);
                    break;
                case (2, WireType.Varint):
                    view.Member = new MemberId(reader.ReadUInt64(wireType));
                    break;
                case (3, WireType.Varint):
                    view.Alarm = (AlarmType)reader.ReadInt32(wireType);
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return view;
    }
}

/// <summary>etcdserverpb.AlarmRequest.AlarmAction.</summary>
public enum AlarmAction
{
    Get = 0,
    Activate = 1,
    Deactivate = 2,
}

/// <summary>etcdserverpb.AlarmType.</summary>
public enum AlarmType
{
    None = 0,
    NoSpace = 1,
    Corrupt = 2,
}

/// <summary>A raised alarm.</summary>
public readonly record struct Alarm(MemberId Member, AlarmType Type);
