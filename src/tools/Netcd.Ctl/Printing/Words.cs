using Netcd.Base.GoSyntax;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Ctl.Printing;

/// <summary>Values as Go prints them.</summary>
internal static class Words
{
    public static string Of(Event.Types.EventType type) => type switch
    {
        Event.Types.EventType.Put => "PUT",
        Event.Types.EventType.Delete => "DELETE",
        _ => ((int)type).ToString(),
    };

    public static string Of(AlarmType type) => type switch
    {
        AlarmType.None => "NONE",
        AlarmType.Nospace => "NOSPACE",
        AlarmType.Corrupt => "CORRUPT",
        _ => ((int)type).ToString(),
    };

    public static string Of(Permission.Types.Type type) => type switch
    {
        Permission.Types.Type.Read => "READ",
        Permission.Types.Type.Write => "WRITE",
        Permission.Types.Type.Readwrite => "READWRITE",
        _ => ((int)type).ToString(),
    };

    /// <summary>An alarm in protobuf's short text form: every field that is set, each followed by a blank.</summary>
    public static string Of(AlarmMember alarm) =>
        (alarm.MemberID == 0 ? "" : $"memberID:{alarm.MemberID} ")
        + (alarm.Alarm == AlarmType.None ? "" : $"alarm:{Of(alarm.Alarm)} ");

    /// <summary>A lease ID as Go's %016x prints it. In Go, the ID is a signed number.</summary>
    public static string Lease(long id) => GoNumber.Hex16(id);

    /// <summary>An ID as Go's %16x prints it: a short number is padded with blanks on the left.</summary>
    public static string Padded(ulong id) => id.ToString("x").PadLeft(16);
}
