using Netcd.Doctor.Observed;

namespace Netcd.Offline.Recovering;

/// <summary>What a recovery has made of a member, or would make of it.</summary>
/// <param name="Others">The other members of the old cluster.</param>
/// <param name="Revision">The revision after the last entry of the log.</param>
/// <param name="NextRevision">The revision at which the new cluster continues.</param>
/// <param name="Copy">The data directory with the files from before.</param>
/// <param name="Alarms">The alarms that were raised, and end with the recovery.</param>
public sealed record RecoveredMember(
    IReadOnlyList<ListedMember> Others,
    long Revision,
    long NextRevision,
    string Copy,
    IReadOnlyList<RaisedAlarm> Alarms);
