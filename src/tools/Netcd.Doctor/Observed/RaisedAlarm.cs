namespace Netcd.Doctor.Observed;

/// <param name="Kind">etcd's name of the alarm.</param>
/// <param name="MemberId">The member that it is about; "0" if that is unknown.</param>
public sealed record RaisedAlarm(string Kind, string MemberId)
{
    public const string NoSpace = "NOSPACE";
    public const string Corrupt = "CORRUPT";
}
