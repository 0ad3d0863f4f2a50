namespace Netcd.Offline.Salvaging.Remains;

/// <summary>Chooses the state that a salvage begins with. It reads no more states than it must.</summary>
internal sealed class StateChoice(SalvageWork work, MemberRemains remains)
{
    private readonly List<FoundState> _left =
        [.. remains.States.OrderBy(static state => state.Doubts.Count > 0)
            .ThenByDescending(static state => state.Index)];

    /// <summary>Returns the best state that was not returned before.</summary>
    internal FoundState Next()
    {
        var chosen = Choose();
        _left.Remove(chosen);
        return chosen;
    }

    private FoundState Choose()
    {
        // A lost entry may have changed any key. So the states that need the fewest lost entries are best.
        var fewest = _left.Select(LostEntries).DefaultIfEmpty(ulong.MaxValue).Min();
        var best = _left.FindAll(state => LostEntries(state) == fewest);
        var isDatabaseLost = remains.Databases is [{ Count: > 2 } own, ..] && own.File.Path == remains.Layout.Database
            && (own.Roots.Count == 0 || !remains.States.Exists(static state => state.IsOwn));
        if (best.Count == 0 || (fewest > 0 && isDatabaseLost && HasLaterRecords(best[0])))
        {
            return FoundState.Unknown("single pages and entries", remains.Last);
        }

        // A replay over refused entries must guess, so a later state is better. Not if that has lost users or leases.
        var later = best.FindAll(state => !remains.PrecedesRefusals(state) && state.Buckets.Damaged.Count == 0);
        if (remains.Forgotten is not null && later.Count > 0)
        {
            best = later;
        }

        return best.Find(state => state.Doubts.Count == 0 && state.HasChecksum && IsWhole(state))
            ?? best.Find(state => (state.IsOwn || state.Doubts.Count == 0) && IsWhole(state))
            ?? best.OrderBy(static state => !state.IsOwn && state.Doubts.Count > 0)
                .ThenBy(static state => state.Buckets.Damaged.Count > 0)
                .ThenBy(static state => !state.AreRecordsChecked)
                .ThenBy(state => Survey(state).Gaps.Count).First();
    }

    private ulong LostEntries(FoundState state) => remains.Log.Holes(state.Index, remains.Last)
        .Aggregate(0UL, static (sum, hole) => sum + (hole.Last - hole.First) + 1);

    private RecordSurvey Survey(FoundState state) => state.Survey(work, remains.Mark.Records);

    private bool IsWhole(FoundState state) =>
        state.Buckets.Damaged.Count == 0 && Survey(state) is { Gaps: [], Suspects.Count: 0 } && !state.HasHiddenDamage;

    private bool HasLaterRecords(FoundState state)
    {
        var last = Survey(state).Last;
        return LeafSearch.FindRecords(work, [remains.Databases[0]], found => found > last).Bytes > 0;
    }
}
