using System.Runtime.InteropServices;

namespace Netcd.Server.Loops.Peers;

/// <summary>What a member says about leading. The default stands for a program without --leader-priority.</summary>
/// <param name="Priority">Its --leader-priority.</param>
/// <param name="Declines">Whether it stops, has or lately had a slow disk, or does not reach all voters.</param>
/// <param name="IsQuarantined">Whether its database is damaged.</param>
/// <param name="IsUnfit">Whether no quorum can count on it: its log has lost entries, or it stops.</param>
/// <param name="IsConfirmed">Whether its checksums began with data that is known to have been sound.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct LeaderStanding(
    int Priority, bool Declines, bool IsQuarantined = false, bool IsUnfit = false, bool IsConfirmed = false);
