using System.Text;
using Netcd.Base;
using Netcd.CommandLine.Output;
using Netcd.Commands.Output;
using Netcd.Doctor.Results;
using Netcd.Live.Reclaiming;

namespace Netcd.Ctl.Commands.Reclaim;

/// <summary>Describes what fills the store, and the plan.</summary>
internal static class PlanText
{
    public static string Of(ReclaimPlan plan)
    {
        var text = new StringBuilder();
        if (plan.Cluster.Members.Count > 0)
        {
            text.Append(PlainTable.Format(
                ["member", "role", "file", "free pages", "quota", "full"], plan.Cluster.Members.Select(Row)));
            text.Append('\n');
        }

        if (plan.Contents is { } contents)
        {
            WriteContents(text, plan, contents);
        }

        if (plan.HasSteps)
        {
            WriteSteps(text, plan);
        }

        return text.ToString();
    }

    public static string NameOf(FolderSpace folder) =>
        folder.Prefix.IsEmpty ? "(top level)" : VisibleText.Of(folder.Prefix.Span);

    public static string RoleOf(MemberSpace member) =>
        member.IsLearner ? "learner" : member.Failure is not null ? "voter" : member.IsLeader ? "leader" : "follower";

    /// <summary>Says what the steps cost.</summary>
    public static IEnumerable<string> Costs(ReclaimPlan plan)
    {
        if (plan.CompactAt > 0)
        {
            yield return $"The history before revision {plan.CompactAt} is lost for good. Watchers that are behind "
                + "must list again, undelete and history lose their past, and a continuous backup that is behind gets "
                + "a gap."
                + (plan.Erases.Count > 0 ? "" : " --keep-revisions keeps a part, and --defrag-only all of it.");
        }

        if (plan.Defragments.Count > 0)
        {
            yield return "A member may not answer while it is defragmented. It needs disk space to copy its data."
                + (plan.Cluster.Voters.Count <= plan.Cluster.Quorum
                    ? " This cluster has no member to spare, so all of it may pause."
                    : "");
        }

        if (plan.Erases.Count > 0)
        {
            yield return "The members delete their logs up to now, and the copies that they have kept of a cut log "
                + "(.broken) and of a damaged database (db.damaged). Until the next backup, nothing else can rebuild "
                + "a lone member's database. A member that is behind gets a snapshot.";
            yield return OutOfReach(plan);
        }
    }

    public static string OutOfReach(ReclaimPlan plan) =>
        (plan.HasPlainSecrets ? "Some secrets are still stored in plain text, and stay so: see etcdctl doctor. " : "")
        + "Erasing does not reach present values, backups, snapshots of the database or of a volume, copies of a data "
        + "directory, former members, or the blocks that deleted files leave on a disk.";

    private static string[] Row(MemberSpace member) => member.Failure is not null
        ? [$"{member}", RoleOf(member), "?", "?", "?", "not healthy"]
        :
        [
            $"{member}",
            RoleOf(member),
            Phrases.Bytes(member.FileBytes),
            Phrases.Bytes(member.FreeBytes),
            member.QuotaBytes switch { 0 => "unknown", < 0 => "none", var bytes => Phrases.Bytes(bytes) },
            member.QuotaBytes > 0 ? Phrases.Percent((double)member.FileBytes / member.QuotaBytes) : "-",
        ];

    private static void WriteContents(StringBuilder text, ReclaimPlan plan, StoreContents contents)
    {
        var alarm = plan.Cluster.HasAlarm ? "The NOSPACE alarm is raised, so writes are refused. "
            : plan.Cluster.Refusal is null ? "No alarm is raised. "
            : "";
        text.Paragraph(alarm + plan.Cause switch
        {
            SpaceCause.FreePages => "Free pages take the most space.",
            SpaceCause.OldRevisions => "Old revisions take the most space.",
            SpaceCause.LiveKeys => "Live keys take the most space.",
            _ => "It is not known whether live keys or old revisions take more space.",
        });
        if (contents.HasAllKeys || contents.Keys > 0)
        {
            text.Paragraph(
                $"{(contents.HasAllKeys ? "" : "at least ")}{Phrases.Bytes(contents.LiveBytes)} in "
                + Phrases.Count(contents.Keys, "key"),
                "  live keys       ");
        }

        var rest = plan.Cluster.Voters.Max(static one => one.InUseBytes) - contents.StoredLiveBytes;
        text.Paragraph(
            contents is { OldBytes: { } bytes, OldRevisions: { } count }
                ? $"{Phrases.Bytes(bytes)} in {Phrases.Count(count, "revision")}"
                : $"at most {Phrases.Bytes(rest)}",
            "  old revisions   ");
        foreach (var (index, key) in contents.Rewritten.Index())
        {
            text.Paragraph(
                $"{VisibleText.Of(key.Key.Span)} ({Phrases.Count(key.Writes, "write")}, now "
                + $"{Phrases.Bytes(key.ValueBytes)})",
                index == 0 ? "  most rewritten  " : "                  ");
        }

        (contents.Gap is { } gap ? text.Paragraph(gap) : text).Append('\n');
        if (contents.Folders.Count > 0)
        {
            text.Append(PlainTable.Format(
                ["largest folders", "keys", "live", "old"],
                contents.Folders.Select(static folder => new[]
                {
                    NameOf(folder), Phrases.Number(folder.Keys), Phrases.Bytes(folder.Bytes),
                    folder.OldBytes is { } old ? Phrases.Bytes(old) : "-",
                }))).Append('\n');
        }
    }

    private static void WriteSteps(StringBuilder text, ReclaimPlan plan)
    {
        string?[] steps =
        [
            plan.CompactAt > 0
                ? $"Compact at revision {plan.CompactAt}{(plan.Erases.Count > 0 ? " or later" : "")}, and wait for "
                    + "each member to finish. No live key changes."
                : null,
            plan.Defragments.Count > 0 ? $"Defragment {string.Join(", then ", plan.Defragments)}." : null,
            plan.Disarms
                ? $"Disarm the NOSPACE alarm, if all files are below {Phrases.Percent(MemberSpace.QuotaShareMax)} of "
                    + "their quota."
                : null,
            plan.Erases.Count > 0
                ? $"Erase the old values from the files of {Phrases.List(plan.Erases)}, as far as they run netcd."
                : null,
        ];
        text.Append("Plan:\n");
        foreach (var (index, step) in steps.OfType<string>().Index())
        {
            text.Paragraph(step, $"  {index + 1}. ");
        }

        foreach (var cost in Costs(plan))
        {
            text.Paragraph(cost);
        }

        if (plan.Obstacle is { } obstacle)
        {
            text.Paragraph($"{(plan.Cluster.HasAlarm ? "The alarm will stay. " : "")}{obstacle.Text}");
        }

        text.Append('\n');
    }
}
