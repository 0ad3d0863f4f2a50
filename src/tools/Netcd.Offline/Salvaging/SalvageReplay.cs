using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Offline.Salvaging.Guessing;
using Netcd.Offline.Salvaging.Remains;
using Netcd.State.Machine;
using Netcd.State.Machine.Requests;
using Netcd.Store.Schema;

namespace Netcd.Offline.Salvaging;

/// <summary>Applies the log to a copied state: as a member does up to the first loss, and then by guessing.</summary>
internal sealed class SalvageReplay(SalvageWork work, MemberRemains remains, StateCopy copy, SalvagedStore store)
{
    // The revision at each entry at which one of the member's own states was committed.
    private readonly Dictionary<LogIndex, long> _revisions = [];
    private readonly FoundState[] _witnesses =
    [
        .. remains.States.Where(state => state.IsOwn && state != copy.State && state.Index >= copy.State.Index
            && !state.Buckets.Damaged.Contains(BucketId.Meta)),
    ];

    // For each of those states, whether it has the replay's roles, users and leases.
    private readonly List<bool> _sameAccess = [];

    private readonly UnreachedRevisions _unreached = new();

    // The last entry that was refused, although some releases of etcd carry it out.
    private LogIndex _disputed;

    // The revision before the first lost entry; null if it is not known.
    private long? _lastSure;

    /// <summary>Null if nothing is lost.</summary>
    internal GuessedReplay? Guess { get; private set; }

    /// <summary>The number of entries after the state that could be read.</summary>
    internal long Entries { get; private set; }

    /// <summary>Whether pages suggest entries after the end of the log.</summary>
    internal bool MayLackEntries { get; private set; }

    // Such a state has taken the records of all pages.
    private bool IsOfSinglePages => copy.State is { Pages: null, IsEmptyStore: false };

    internal void Run(SalvageNotes notes)
    {
        var (first, log) = (copy.State.Index, remains.Log);
        if (!copy.IsWhole)
        {
            BeginGuessing();
        }

        var previous = first;
        NoteRevision(first);
        foreach (var entry in work.Read("replaying the log", log, first, remains.Last))
        {
            if (entry.Index != previous.Next)
            {
                NoteLostEntries();
            }

            if (Guess is null && entry.Index >= remains.Forgotten?.First && remains.PrecedesRefusals(copy.State))
            {
                BeginGuessing();
            }

            Apply(entry);
            (previous, Entries) = (entry.Index, Entries + 1);
        }

        var holes = log.Holes(first, remains.Last).ConvertAll(static hole => ($"{hole.First}", $"{hole.Last}"));
        var isEndLost = log.IsEndLost && log.LastReadable == remains.Last;
        if (!isEndLost && previous >= remains.Last && !IsOfSinglePages)
        {
            var revision = Guess is null ? store.Parts.Store.CurrentRevision : (long?)null;
            (isEndLost, MayLackEntries) = LaterPages.Find(work, remains, copy.State, revision);
            if (MayLackEntries && !isEndLost)
            {
                notes.Unverified.Add(
                    $"Pages of the database seem to be newer than the log. Writes after entry {previous} may be lost.");
            }
        }

        if (isEndLost)
        {
            holes.Add(($"{previous.Next}", "the last"));
        }

        if (isEndLost || previous < remains.Last)
        {
            NoteLostEntries();
        }

        if (holes.Count > 0)
        {
            notes.Losses.Add(
                $"The log has lost these entries: {SalvageNotes.Ranges(holes)}. "
                + (_lastSure is { } sure ? $"The revisions after {sure} are lost or renumbered. " : "")
                + "Keys that only they wrote cannot be named. Their changes of users and leases are lost too.");
        }

        if (remains.Forgotten is var (from, to) && remains.PrecedesRefusals(copy.State))
        {
            notes.Losses.Add(
                "Because of a damaged value, the member may have refused any of these entries, which the replay "
                + $"carries out: {SalvageNotes.Ranges([($"{from}", $"{to}")])}. Later revisions are renumbered.");
        }
    }

    /// <summary>
    /// Compares the replay with the revisions of the member's own states. Returns false if they have writes that it
    /// lacks, so that the log does not continue the chosen state.
    /// </summary>
    internal bool Compare(SalvageNotes notes)
    {
        var differences = _witnesses.Where(state => _revisions.ContainsKey(state.Index))
            .Select(state =>
                (state.Index, Stored: RevisionOf(state, _revisions[state.Index]), Replayed: _revisions[state.Index]))
            .Where(static pair => pair.Stored is not null);
        List<(LogIndex Index, long? Stored, long Replayed)> wrong = [];
        var confirmed = LogIndex.Zero;
        foreach (var pair in differences)
        {
            if (pair.Stored == pair.Replayed)
            {
                (confirmed, wrong) = (pair.Index, []);
                break;
            }

            wrong.Add(pair);
        }

        if (wrong is [var (index, stored, replayed), ..])
        {
            notes.Unverified.Add(
                $"At entry {index} the replay has revision {replayed}, but the database has revision {stored}.");
        }

        if (_unreached.FoundAt is { } found && confirmed == LogIndex.Zero)
        {
            notes.Unverified.Add(
                $"By entry {found}, clients have seen revisions that the replay has not reached. Keys from before the "
                + "log, and their later updates, may be lost.");
        }

        if (_sameAccess.Count > 0 && !_sameAccess.Contains(true))
        {
            notes.Unverified.Add("The replay gives other users, roles or leases than the database has.");
        }

        if (_disputed > confirmed && !remains.States.Exists(static state => state is { IsOwn: true, Seal: not null }))
        {
            notes.Unverified.Add($"The replay has refused entry {_disputed}, which etcd may have carried out.");
        }

        return wrong.Count == 0 || wrong.Exists(static pair => pair.Stored < pair.Replayed);
    }

    // A state whose last records are lost can only show that the replay lacks writes.
    private long? RevisionOf(FoundState state, long replayed)
    {
        var survey = state.Survey(work, remains.Mark.Records);
        var revision = Math.Max(survey.Last.Main, state.Buckets.LastCompaction);
        return survey.Gaps is [.., { Before.Main: long.MaxValue }] && revision <= replayed ? null : revision;
    }

    private void NoteLostEntries()
    {
        if (Guess is null)
        {
            _lastSure = store.Parts.Store.CurrentRevision;
            Guess = BeginGuessing();
        }

        Guess.NoteLostEntries();
    }

    private GuessedReplay BeginGuessing()
    {
        Guess = new GuessedReplay(store, copy);
        Guess.ReplayPast(work, remains.Log);
        return Guess;
    }

    private void Apply(in Entry entry)
    {
        if (Guess is not null)
        {
            Guess.Apply(entry);
            return;
        }

        // etcd 3.5 leaves out checks while an alarm is raised, and older releases do in transactions.
        var parts = store.Parts;
        var request = LoggedWrites.RequestOf(entry);
        var hasAlarm = parts.Alarms.All.Count > 0;
        if ((hasAlarm || parts.Auth.State.IsEnabled) && request.Kind is >= InternalRequestKind.Put
            && parts.Checks.Check(request) != Refusal.None && (hasAlarm || parts.Checks.IsAllowedByOlderEtcd(request)))
        {
            _disputed = entry.Index;
        }

        if (copy.State.IsEmptyStore)
        {
            _unreached.Check(entry, parts.Store.CurrentRevision);
        }

        store.Apply(entry);
        NoteRevision(entry.Index);
    }

    // A lease's remaining time and the salt of a password may differ, so only the IDs and names are compared.
    private bool HasSameAccess(SmallBuckets stored) =>
        new[] { BucketId.AuthRoles, BucketId.AuthUsers, BucketId.Lease }.All(id =>
            store.Parts.Backend.Scan(id).Select(pair => id == BucketId.AuthRoles ? pair.Value : pair.Key).SequenceEqual(
                stored[id].Select(pair => id == BucketId.AuthRoles ? pair.Value : pair.Key), KeyComparer.Instance));

    private void NoteRevision(LogIndex index)
    {
        foreach (var witness in _witnesses)
        {
            if (witness.Index == index && Guess is null)
            {
                _revisions[index] = store.Parts.Store.CurrentRevision;
                if (witness.Buckets.Damaged.Count == 0)
                {
                    _sameAccess.Add(HasSameAccess(witness.Buckets));
                }
            }
        }
    }
}
