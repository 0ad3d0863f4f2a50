using Netcd.Doctor.Results;

namespace Netcd.Doctor.Survivors;

/// <summary>
/// Decides whether a data directory may be recovered. On a member's machine, little more is known of the others than
/// whether their ports are open. So wherever their data counts, the advice is to let <c>etcdctl</c> compare it.
/// </summary>
public static class DirectoryRules
{
    public static Remedy Compare(SurvivorLog log, RecoveryAdvice advice) => new(
        $"Before you start {log.Self} or delete anything, compare its data with that of the others. Run this where "
        + "etcdctl reaches them:",
        advice.Commands.Etcdctl($"recover --survivor={log}"));

    /// <summary>Returns null if these are the chosen files.</summary>
    public static Objection? FindMismatch(Choice choice, SurvivorLog log)
    {
        var chosen = (log with { MemberId = choice.MemberId }).Self;
        var reason = log.ClusterId != choice.ClusterId
            ? $"these files are of cluster {log.ClusterId}, but the command is for cluster {choice.ClusterId}"
            : log.MemberId != choice.MemberId ? $"these files are of {log.Self}, but the command is for {chosen}"
            : !choice.IsReachedBy(log.Last)
                ? $"this log ends at {log.Last}, but that of {chosen} had reached {choice.Last}. It may be an old copy"
            : null;
        return reason is null ? null : new Objection(
            reason, new Remedy($"Run it on the machine of {chosen}, with the directories that this member uses."));
    }

    /// <summary>Returns null if the result of a trial is as good as the choice has assumed.</summary>
    public static Objection? FindShortfall(Choice choice, long revision) =>
        revision < choice.Revision
            ? new Objection(
                $"this log leads to revision {revision}, but the backup or a survivor has revision {choice.Revision}",
                new Remedy(
                    "To keep those writes, end etcdctl recover if it waits, and repeat it with this flag added:",
                    $"--lost={choice.MemberId}"),
                new Remedy("To give them up, run etcdutl recover without --expect."))
            : null;

    /// <summary>Returns null if the other members may be left behind.</summary>
    /// <param name="census">The members, with the log.</param>
    /// <param name="log">The files.</param>
    /// <param name="compared">The IDs of the survivors that etcdctl has compared with them.</param>
    /// <param name="advice">Writes the remedies.</param>
    public static Objection? Judge(
        Census census, SurvivorLog log, IReadOnlyList<string> compared, RecoveryAdvice advice)
    {
        var others = census.Members.Where(one => one.Listed.Id != log.MemberId && !compared.Contains(one.Listed.Id))
            .ToList();
        var running = others.FindAll(static one => one.Runs);
        if (running.Count == 0)
        {
            return advice.ToUnknown(census with { Members = others });
        }

        var answer = Phrases.Subject(running, "answers", "answer");
        return new Objection(
            census.WithRunning([.. compared]).CouldHaveQuorum
                ? $"a quorum lives, unless members run without their data: {answer}"
                : $"{answer}, and may have newer writes, or be recovered already",
            Compare(log, advice),
            new Remedy("If a member is beyond repair although its port answers, name it with --lost."));
    }
}
