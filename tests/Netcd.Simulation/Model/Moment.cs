using System.Collections.Immutable;
using Netcd.Proto.EtcdServer;

namespace Netcd.Simulation.Model;

/// <summary>The state after one entry of the log. Keys and leases keep their own history.</summary>
internal sealed record Moment(long Revision, long CompactRevision, ModelAuth Auth, ModelMembers Members, ImmutableList<AlarmMember> Alarms)
{
    /// <summary>Empty if no downgrade is enabled.</summary>
    public string DowngradeTarget { get; init; } = "";

    public bool Has(AlarmType type) => !Alarms.IsEmpty && Alarms.Any(alarm => alarm.Alarm == type);
}
