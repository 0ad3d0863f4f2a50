using Netcd.Doctor.Results;

namespace Netcd.Doctor.Stopped;

/// <summary>The answer to "can netcd take this member over?", as a note whose rule programs can test.</summary>
internal static class TakeoverAnswer
{
    private const string Tried = "netcd's own start ran on these files, and kept its changes in memory.";

    /// <param name="seen">The member.</param>
    /// <param name="findings">The findings of all rules.</param>
    public static Finding Of(DirectoryObservations seen, IReadOnlyList<Finding> findings)
    {
        var kinds = seen.Obstacles.Select(static one => one.Kind).ToList();
        var critical = findings.Where(static one => one.Severity == Severity.Critical).Select(static one => one.Rule);
        var reasons = $"See {Phrases.List(critical.Select(static rule => $"[{rule}]"))}.";
        if (kinds.Count > 0 && kinds.All(PreventsTrial))
        {
            return Note(
                "takeover-unknown", "It is not known whether netcd can take the member over.", reasons,
                "The start could not be tried.");
        }

        if (kinds.Count > 0 || seen.Started is not { IsRemoved: false })
        {
            return Note(
                "takeover-no", "netcd cannot take this directory over as it is.", reasons,
                "netcd would not serve this data as a member of its cluster.");
        }

        return critical.Any()
            ? Note(
                "takeover-unsafe", "netcd starts on this directory, but should not take it over yet.",
                $"{Tried} {reasons}", "Changing the program does not solve the problem.")
            : Note(
                "takeover-yes", "netcd can take this member over.", Tried, "Nothing needs to be converted.",
                new Remedy(
                    "Start netcd's etcd with the same flags and as the same user. Then check.", "etcdctl doctor"));
    }

    private static bool PreventsTrial(ObstacleKind kind) =>
        kind is ObstacleKind.NoData or ObstacleKind.File or ObstacleKind.InUse or ObstacleKind.Unreadable;

    private static Finding Note(
        string rule, string summary, string evidence, string consequence, params Remedy[] next) =>
        new(rule, Severity.Note, summary) { Evidence = [evidence], Consequence = consequence, Next = next };
}
