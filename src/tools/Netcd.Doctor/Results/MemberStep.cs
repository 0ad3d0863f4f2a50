using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Results;

/// <summary>A stop or a start that advice asks for. Only a recognized layout has a command for it.</summary>
/// <param name="IsStart">False for a stop.</param>
/// <param name="ClusterId">Empty if it is unknown.</param>
/// <param name="Member">Its ID is empty if that is unknown. Null for the member of this machine.</param>
public sealed record MemberStep(bool IsStart, string ClusterId, ListedMember? Member);
