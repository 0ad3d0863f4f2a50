namespace Netcd.Offline.Salvaging.Remains;

/// <summary>Chooses the state that a salvage begins with. It reads no more states than it must.</summary>
internal sealed class StateChoice(SalvageWork work, MemberRemains remains)
{
    private readonly List<FoundState> _left =
        [.. remains.States.OrderBy(static one => one.Doubts.Count > 0).ThenByDescending(static one => one.Index)];

    /// <summary>Returns the best state that was not returned before.</summary>
    internal FoundState Next()
    {
        var chosen = Choose();
        _left.Remove(chosen);
        return chosen;
    }

    private FoundState Choose()
    {
        // What a lost entry has done is unknown for every key, so that is the worst loss.
        var fewest = _left.Select(LostEntries).DefaultIfEmpty(ulong.MaxValue).Min();
        var best = _left.FindAll(one => LostEntries(one) == fewest);
        var isDatabaseLost = remains.Databases is [{ Count: > 2 } own, ..] && own.File.Path == remains.Layout.Database
            && (own.Roots.Count == 0 || !remains.States.Exists(static one => one.IsOwn));
        if (best.Count == 0 || (fewest > 0 && isDatabaseLost && HasLaterRecords(best[0])))
        {
            return FoundState.Unknown("single pages and entries", remains.Last);
        }

        // A replay over refusals guesses only keys, so it is better than a state that has lost users or leases.
        best = remains.Forgotten is not null
            && best.FindAll(one => !remains.PrecedesRefusals(one) && one.Buckets.Damaged.Count == 0) is [_, ..] later
            ? later
            : best;
        return best.Find(one => one.Doubts.Count == 0 && one.HasChecksum && IsWhole(one))
            ?? best.Find(one => (one.IsOwn || one.Doubts.Count == 0) && IsWhole(one))
            ?? best.OrderBy(static one => !one.IsOwn && one.Doubts.Count > 0)
                .ThenBy(static one => one.Buckets.Damaged.Count > 0).ThenBy(static one => !one.AreRecordsChecked)
                .ThenBy(one => Survey(one).Gaps.Count).First();
    }

    private ulong LostEntries(FoundState state) => remains.Log.Holes(state.Index, remains.Last)
        .Aggregate(0UL, static (sum, hole) => sum + (hole.Last - hole.First) + 1);

    private RecordSurvey Survey(FoundState state) => state.Survey(work, remains.Mark.Records);

    private bool IsWhole(FoundState state) =>
        state.Buckets.Damaged.Count == 0 && Survey(state) is { Gaps: [], Suspects.Count: 0 } && !state.HasHiddenDamage;

    private bool HasLaterRecords(FoundState state)
    {
        var last = Survey(state).Last;
        return LeafSearch.FindRecords(work, [remains.Databases[0]], one => one > last).Bytes > 0;
    }
}
