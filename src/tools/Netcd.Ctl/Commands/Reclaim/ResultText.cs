using System.Text;
using Netcd.Base;
using Netcd.CommandLine.Output;
using Netcd.Doctor.Results;
using Netcd.Live.Reclaiming;

namespace Netcd.Ctl.Commands.Reclaim;

/// <summary>Describes what was done, and what comes next.</summary>
internal static class ResultText
{
    /// <param name="plan">The plan.</param>
    /// <param name="result">Null if the user has not agreed to the plan.</param>
    /// <param name="next">The advice for the result's obstacle.</param>
    public static string Of(ReclaimPlan plan, ReclaimResult? result, IReadOnlyList<Remedy> next)
    {
        if (result is null)
        {
            return "Nothing was changed: use --yes to carry out the plan.\n";
        }

        var text = new StringBuilder(plan.HasSteps ? "\n" : "");
        if (result.Obstacle is { } obstacle)
        {
            text.Paragraph(obstacle.Text);
        }

        text.Paragraph(Done(plan, result)).Append(result switch
        {
            { Cluster.HasAlarm: true } => "The NOSPACE alarm is still raised.\n",
            { HasDisarmed: true, Obstacle: null } => "The cluster accepts writes again.\n",
            _ => "",
        });
        if (result is { HasDisarmed: true, Obstacle: null } && Outlook(plan, result) is { } outlook)
        {
            text.Paragraph(outlook);
        }

        if (result is { Obstacle: null, CompactedAt: > 0 } && plan.Contents is { CompactRevision: 0, Keys: > 0 })
        {
            text.Paragraph(
                "This store had never been compacted. To keep it from filling up, start the members with "
                + "--auto-compaction-retention=1h.");
        }

        if (result.Erased.Count > 0)
        {
            text.Paragraph($"{PlanText.OutOfReach(plan)} Take a new backup, and then delete the earlier ones.");
        }

        text.Append(next.Count > 0 ? "\nNext:\n" : "");
        foreach (var step in next)
        {
            text.Paragraph(step.Text, "  ");
            text.Append(step.Command is { } command ? $"    $ {VisibleText.Of(command)}\n" : "");
        }

        return text.ToString();
    }

    // Says why the alarm may return.
    private static string? Outlook(ReclaimPlan plan, ReclaimResult result) =>
        result.Cluster.Members.Where(static one => one.QuotaBytes > 0)
            .MinBy(static one => one.QuotaBytes - one.FileBytes) is not { } fullest ? null
        : $"{fullest} has {Phrases.Bytes(fullest.QuotaBytes - fullest.FileBytes)} left below its quota."
            + (plan.Cluster.Members.Any(static one => one.IsFull)
                ? ""
                : " No file was full. Either space was freed earlier, or one request was larger than the room that was "
                    + "left. Such a request raises the alarm again.");

    private static string Done(ReclaimPlan plan, ReclaimResult result)
    {
        string?[] steps =
        [
            result.CompactedAt > 0 ? $"compacted at revision {result.CompactedAt}" : null,
            result.Defragmented.Count > 0 ? $"defragmented {Phrases.List(result.Defragmented)}" : null,
            result.HasDisarmed ? "disarmed the alarm" : null,
            result.Erased.Count > 0 ? $"erased the old values on {Phrases.List(result.Erased)}" : null,
        ];
        return steps.OfType<string>().ToList() is [_, ..] done ? $"Done: {string.Join("; ", done)}."
            : result.Obstacle is null ? "No step would gain space, so nothing was changed."
            : result.Obstacle.Kind == ReclaimObstacleKind.StepFailed && plan.HasSteps ? "No step was completed."
            : "Nothing was changed.";
    }
}
