using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Survivors;

/// <summary>Decides whether <c>etcdctl recover</c> may rebuild a cluster from the first of the ranking.</summary>
public static class RecoveryRules
{
    /// <summary>Returns null if no member stands in the way. There may be no survivor then.</summary>
    public static Objection? Judge(Census census, RecoveryAdvice advice) =>
        FindContradiction(census, advice)
        ?? (census.HasQuorum ? ToWorkingQuorum(census, advice) : null)
        ?? (census.CouldHaveQuorum ? ToPossibleQuorum(census, advice) : null)
        ?? advice.ToUnknown(census)
        ?? (census.Unread.Count > 0 ? ToUnread(census.Unread, advice) : null)
        ?? (census.Survivors.Count > 0 ? FindLongerCorruptLog(census, advice) : null);

    /// <param name="census">The members, all of which count as lost.</param>
    /// <param name="source">The flags with which <c>etcdutl restore</c> reads the backup; null without one.</param>
    public static Objection ToNoSurvivor(Census census, string? source) => new(
        "no member survives",
        [
            RecoveryAdvice.Report(census.Members),
            .. source is null
                ? [new Remedy("If none has its data, name a backup with --backup.")]
                : RecoveryAdvice.Restore("If none has newer data than the backup", census, source),
        ]);

    /// <summary>Returns what the operator must know of the alarms, which end with a recovery.</summary>
    public static IEnumerable<string> Warnings(Census census, IEnumerable<RaisedAlarm> alarms, string chosenId) =>
        alarms.Select(alarm =>
            $"Warning: the alarm {alarm.Kind} of {census.Find(alarm.MemberId)?.ToString() ?? "the cluster"} is raised, "
            + "and will end."
            + (alarm.Kind == RaisedAlarm.NoSpace ? " It returns unless you then run etcdctl reclaim."
                : alarm.MemberId == chosenId || alarm.MemberId == "0"
                    ? " The new cluster may get damaged values. Prefer another member's disk, or a backup."
                : ""));

    /// <summary>Returns null unless a backup surely has writes that the best survivor lacks.</summary>
    /// <param name="census">The survivors.</param>
    /// <param name="revision">The newest revision of the backup.</param>
    /// <param name="source">The flags with which <c>etcdutl restore</c> reads that.</param>
    public static Objection? ToNewerBackup(Census census, long revision, string source)
    {
        // An entry makes at most one revision.
        var best = census.Ranking[0];
        if (best.State is not { } state || revision <= state.Revision)
        {
            return null;
        }

        if (best.Last is not { } last)
        {
            return new Objection($"the backup may be newer than {best}", RecoveryAdvice.Report([best]));
        }

        var reach = state.Revision + long.CreateSaturating(last.Index - Math.Min(last.Index, state.AppliedMin));
        return revision <= reach ? null : Restore(census, revision, reach, source);
    }

    /// <summary>Returns how to restore a backup whose revision is above the one that the best log can reach.</summary>
    public static Objection Restore(Census census, long revision, long reach, string source) => new(
        $"the backup is newer than every survivor: it has revision {revision}, and {census.Ranking[0]} at most {reach}",
        [.. RecoveryAdvice.Restore("To give up those writes, leave out --backup. To keep them", census, source)]);

    // No count of members decides this: the empty ones are the majority.
    private static Objection? FindContradiction(Census census, RecoveryAdvice advice)
    {
        var sound = census.Survivors.Where(one => one.IsListed && !census.IsCorrupt(one)).ToList();
        if (sound.Find(one => one is { Live: { } live, Stored.State: { } stored } && live.Revision < stored.Revision)
            is { } forgetful)
        {
            return new Objection(
                $"{forgetful} runs with older data than the files that you have named for it",
                advice.Stops(
                    new($"Stop {forgetful}, check its --data-dir and its mounts, and repeat your command."),
                    forgetful));
        }

        foreach (var holder in sound.OrderBy(static one => one.HasQuorum))
        {
            if (sound.FindAll(one => one != holder && Lacks(census, one, holder)) is [_, ..] others)
            {
                others = [.. others.Union(sound.Where(one => one.HasQuorum && !holder.HasQuorum))];
                var own = $"To keep the data of {Phrases.List(others)}, and give up that of {holder}: run this, and "
                    + "restart all clients, because the revision may fall:";
                return new Objection(
                    $"{Phrases.Subject(others, "lacks", "lack")} writes that {holder} has committed. This happens when "
                    + "members lose their data and found an empty cluster with the old IDs, or when a disk is damaged",
                    new Remedy("Start no member, and delete nothing, until you have looked at the keys of both sides."),
                    advice.Stops(
                        advice.Repeat(
                            $"To keep the data of {holder}, and give up that of {Phrases.List(others)}: stop "
                            + $"{Phrases.List(others)}, turn off automatic restarts there, and run:",
                            "lost",
                            others),
                        others),
                    census.HasQuorum ? advice.Replace(own, holder) : advice.Repeat(own, "lost", [holder]));
            }
        }

        return null;
    }

    // Files are read before the members are asked, so a linearizable read has seen all that they have committed.
    private static bool Lacks(Census census, MemberFate member, MemberFate holder) =>
        census.Verdicts.Contains(new SampleVerdict(holder.Listed.Id, member.Listed.Id, Agrees: false))
        || (member.HasQuorum && member.Live?.Revision < holder.Stored?.State?.Revision)
        || (member.State is { } state && holder.State is { } held && state.Lacks(held))
        || (member.Stored?.State is { } files && holder.Stored?.State is { } stored && files.Lacks(stored));

    private static Objection ToWorkingQuorum(Census census, RecoveryAdvice advice)
    {
        var corrupt = census.Members.Where(one => one.IsListed && census.IsCorrupt(one)).ToList();
        var stopped = census.Survivors.Except(corrupt).Where(one => one is { Runs: false, IsListed: true }).ToList();
        var doubtful = stopped.FindAll(one => one.State is not { Revision: <= 1 }
            && !census.Verdicts.Any(verdict => verdict.StoredId == one.Listed.Id));
        var missing = census.Members.Except(corrupt).Where(one => !one.Survives && one.Listed.Name.Length > 0).ToList();
        var remedies = new List<Remedy>();
        remedies.AddRange(doubtful.Select(static one => new Remedy(
            $"The writes of {one} could not be compared with those of the others. Copy its data directory, and check "
            + "that the cluster has your keys, before you go on.")));
        remedies.AddRange(stopped.Count > 0 ? advice.Start(stopped, "") : []);
        remedies.AddRange(missing.Count > 0 ? [RecoveryAdvice.Report(missing)] : []);
        remedies.AddRange(missing.Take(1).Select(one => advice.Replace($"If {one} has lost its data:", one)));
        remedies.AddRange(corrupt.Select(one => advice.Replace($"The CORRUPT alarm names {one}. Replace it:", one)));
        var former = census.Survivors.Where(static one => !one.IsListed).Select(static one => one.Stored?.Self)
            .OfType<MemberFate>().ToList();
        remedies.AddRange(former.Select(static one => new Remedy(
            $"These files of {one} are from before its removal, and may have writes that the cluster lacks. Keep them "
            + "until etcdutl diff has compared them with a snapshot of the cluster.")));
        remedies.AddRange(former
            .Where(one => one.IsListed && !census.Members.Any(member => member.IsNamed(one.Listed.Name)))
            .Select(one => new Remedy(
                $"{one} is no longer a member. To add it again, on a new data directory:",
                advice.Commands.Etcdctl(CommandText.MemberAdd(one.Listed)))));
        return new Objection("a quorum lives, so there is nothing to recover", remedies);
    }

    private static Objection ToPossibleQuorum(Census census, RecoveryAdvice advice)
    {
        var voters = census.Survivors.Where(static one => !one.Listed.IsLearner).ToList();
        var stopped = voters.FindAll(static one => !one.Runs);

        // An open port does not show that the member behind it still has its data.
        var unread = voters.FindAll(static one => one is { State: null, Stored: null });
        return new Objection(
            $"a quorum lives: it needs {census.Quorum} of {census.Voters} voters, and {Phrases.List(voters)} survive",
            [
                .. unread.Count > 0 ? ToUnread(unread, advice).Remedies
                    : stopped.Count > 0 ? advice.Start(stopped, ", and nothing is lost")
                    : [],
                new("If they all run and elect no leader, find out why. Name one that is beyond repair with --lost:",
                    advice.Commands.Etcdctl("doctor")),
            ]);
    }

    private static Objection ToUnread(IReadOnlyList<MemberFate> unread, RecoveryAdvice advice) => new(
        "the end of some logs is unknown",
        RecoveryAdvice.Report(unread),
        advice.Stops(
            new("If one of them has no data, stop it, turn off its automatic restarts, and repeat:", advice.Again),
            unread));

    private static Objection? FindLongerCorruptLog(Census census, RecoveryAdvice advice)
    {
        var best = census.Ranking[0];
        var ahead = census.Ranking.Where(one => one.IsAheadOf(best)).ToList();
        return ahead.Count == 0 ? null : new Objection(
            $"the CORRUPT alarm names {Phrases.List(ahead)}, but the log of {best} is older: it ends at {best.Last}, "
            + $"and that of {ahead[0]} at {ahead[0].Last}",
            advice.Repeat($"To keep the sound data of {best}, and give up the later writes:", "lost", ahead),
            advice.Repeat(
                "To keep the later writes, with values that may be damaged:", "lost", census.Survivors.Except(ahead)));
    }
}
