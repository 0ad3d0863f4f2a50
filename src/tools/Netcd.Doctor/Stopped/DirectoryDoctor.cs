using Netcd.Doctor.Results;

namespace Netcd.Doctor.Stopped;

/// <summary>Judges observations of a stopped member. The result depends on nothing else.</summary>
public static class DirectoryDoctor
{
    // A cause comes before its effects, because the first finding of the highest severity begins the verdict.
    private static readonly Func<DirectoryObservations, IEnumerable<RuleResult>>[] Rules =
    [
        ObstacleRules.Obstacles,
        MachineRules.Owners,
        MachineRules.FullDisk,
        StateRules.Removed,
        ObstacleRules.DamagedPages,
        StateRules.LogBehind,
        StateRules.CorruptAlarm,
        StateRules.NoSpaceAlarm,
        StateRules.Voters,
        RepairRules.LostEntries,
        RepairRules.WrongLengths,
        RepairRules.RebuiltDatabase,
        RepairRules.SkippedSnapshots,
        RepairRules.TornWrite,
        StateRules.Fragmentation,
        SwapRules.Versions,
        SwapRules.Learners,
        SwapRules.Unchecked,
    ];

    /// <summary>
    /// The last note always has one of the rules <c>takeover-yes</c>, <c>takeover-unsafe</c>, <c>takeover-no</c> and
    /// <c>takeover-unknown</c>. The verdict ends with its summary.
    /// </summary>
    public static Diagnosis Judge(DirectoryObservations seen)
    {
        var results = Rules.SelectMany(rule => rule(seen)).ToList();
        var answer = TakeoverAnswer.Of(seen, [.. results.OfType<Finding>()]);
        var diagnosis = new Diagnosis([.. results, answer], "No check found a problem.");
        return diagnosis with
        {
            Verdict = $"{diagnosis.Verdict} {answer.Summary}",
            Facts = [.. DirectoryFacts.Of(seen)],
        };
    }

    /// <summary>What keeps the member from running, whichever program it has.</summary>
    internal static IEnumerable<Finding> Obstacles(DirectoryObservations seen) => Judge(seen).Findings.Where(one =>
        one.Severity == Severity.Critical
        && one.Rule is not ("v2-keys" or "v2-proxy" or "too-new" or "corrupt" or "no-space"));
}
