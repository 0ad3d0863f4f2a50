using Netcd.State.Machine.Requests;
using AlarmType = Netcd.State.Machine.Requests.AlarmType;

namespace Netcd.Api.Maintenance;

/// <summary>Formats an alarm like Go's protobuf, with a trailing space and without fields that are zero.</summary>
internal static class AlarmText
{
    public static string Of(Alarm alarm)
    {
        var member = alarm.Member.IsNone ? "" : $"memberID:{alarm.Member.Value} ";
        return alarm.Type switch
        {
            AlarmType.NoSpace => $"{member}alarm:NOSPACE ",
            AlarmType.Corrupt => $"{member}alarm:CORRUPT ",
            AlarmType.None => member,
            _ => $"{member}alarm:{(int)alarm.Type} ",
        };
    }
}
