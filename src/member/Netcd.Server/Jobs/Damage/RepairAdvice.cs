using Netcd.Base;
using Netcd.Server.Loops.Shared;
using Netcd.State.Directory.Damage;

namespace Netcd.Server.Jobs.Damage;

/// <summary>What the operator of a member that stays in quarantine can do.</summary>
internal static class RepairAdvice
{
    /// <param name="obstacle">Why the member is not repaired.</param>
    /// <param name="core">The member.</param>
    /// <param name="sound">The other members that answer, and are not in quarantine. Empty unless one leads.</param>
    internal static string For(RepairObstacle obstacle, MemberCore core, List<MemberId> sound)
    {
        var (options, voters) = (core.Options, core.Cluster.Configuration.Voters);
        var missing = voters.Where(id => id != core.Id && !sound.Contains(id)).ToList();
        var advice = obstacle switch
        {
            RepairObstacle.Off => "start it with --auto-repair",
            RepairObstacle.Returned => "give it a sound disk",
            RepairObstacle.Disk => "make room, and it tries again. If the disk fails, give it another",
            _ => "it tries again by itself",
        };
        if (missing.Count > 0)
        {
            advice += ". Start any members that are down";
        }

        // A change of members needs a sound leader. A replacement also needs all other voters.
        if (sound.Count > 0)
        {
            var replace = RepairText.ReplaceCommand(options.Name, core.ClusterId);
            return missing.Count == 0
                ? $"{advice}. If it stays in quarantine, run: {replace}"
                : $"{advice}. If they are in quarantine too, remove this one, and add it again when the rest serve; "
                    + $"with netcd's etcdctl, run: etcdctl member remove {core.Id} --expect-cluster={core.ClusterId:x}";
        }

        if (core.Damage.Mark.ShowsInChecksums)
        {
            advice += ". It may also serve again if its database turns out sound";
        }

        // If the second voter has never started, this one has all committed entries, and can go on alone.
        var hasGrown = voters.Count == 2 && missing is [var added] && core.Cluster.TryFind(added, out var member)
            && member.Name.Length == 0;
        advice += hasGrown
            ? ". If the new voter cannot join, stop both, and start this one once with --force-new-cluster. "
                + "If that fails, keep it stopped. "
            : ". If no sound member takes the lead, stop this one. ";
        return advice + RepairText.SalvageAdvice(options.DataDirectory, options.WalDirectory);
    }
}
