using Netcd.Base;
using Netcd.Offline.Salvaging.Remains;
using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Requests;
using Netcd.Store.Indexing;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;

namespace Netcd.Offline.Salvaging.Guessing;

/// <summary>
/// What is known about each key while the log is replayed over a loss. The store's revisions no longer are those that
/// the clients saw, so comparing them would fail every later update. But a client only compares with a revision that it
/// has seen. So the first request with a revision above all earlier ones for its key has succeeded.
/// </summary>
internal sealed class GuessedKeys
{
    private readonly MvccStore _store;
    private readonly StateCopy _copy;
    private readonly Dictionary<byte[], Guess>.AlternateLookup<ReadOnlySpan<byte>> _guesses =
        new Dictionary<byte[], Guess>(KeyComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();

    // Lost records may have changed the keys of all earlier revisions, unless a compaction has left each key only one.
    private readonly Revision _openBefore;
    private int _losses;

    internal GuessedKeys(MvccStore store, StateCopy copy)
    {
        (_store, _copy) = (store, copy);
        _openBefore = copy.State.HasHiddenDamage
            ? RecordGap.End
            : RecentGaps.Select(static gap => gap.Before).DefaultIfEmpty().Max();
    }

    /// <summary>The gaps that may have had later writes to keys whose earlier records are there.</summary>
    internal IEnumerable<RecordGap> RecentGaps =>
        _copy.Gaps.Where(gap => gap.Before.Main > _copy.State.Buckets.FinishedCompaction);

    /// <summary>The entry that is being replayed.</summary>
    internal LogIndex Index { get; set; }

    /// <summary>The highest revision that a client has compared with.</summary>
    internal long SeenRevision { get; private set; }

    /// <summary>The keys that the replay has left out, although they may have existed.</summary>
    internal IEnumerable<byte[]> Missing => _guesses.Dictionary
        .Where(pair => pair.Value is { IsTouched: true } and ({ WasLive: true } or { IsPutLeftOut: true })
            && !TryFind(pair.Key, out _))
        .Select(static pair => pair.Key)
        .Union(_copy.FilledDeletions.Where(IsUnconfirmed).Select(static found => found.Key), KeyComparer.Instance);

    private bool IsInPast => Index <= _copy.State.Index;

    internal void NoteLostEntries() => _losses++;

    /// <summary>
    /// Notes the entry that has probably written a record of the state, so that earlier ones are not repeated. Returns
    /// that record's revision; null if the put has not written one that matters.
    /// </summary>
    internal Revision? Match(WriteTransaction reader, in PutRequestView put)
    {
        if (!TryFind(put.Key, out var entry) || !IsOpen(entry.Modified) || !reader.TryGetStored(put.Key, out var stored)
            || StoredKeyValue.Parse(stored) is var record && (!put.Value.SequenceEqual(record.Value)
                || (!put.IgnoreLease && put.Lease != record.Lease)))
        {
            return null;
        }

        var guess = Of(put.Key);
        if (guess.Written != LogIndex.Zero)
        {
            guess.IsRepeated = true;
            return null;
        }

        (guess.Written, guess.IsSuspect) = (Index, false);
        return entry.Modified;
    }

    /// <summary>Whether only one put in the log has the key's value.</summary>
    internal bool IsUnique(ReadOnlySpan<byte> key) => !Of(key).IsRepeated;

    /// <summary>Whether the state has the outcome of the current entry for this key.</summary>
    internal bool IsSettled(ReadOnlySpan<byte> key) => IsInPast && (_guesses.TryGetValue(key, out var guess)
        ? Index <= guess.Written
        : TryFind(key, out var entry) && !IsOpen(entry.Modified));

    internal bool Holds(IKeyValueView view, in CompareView compare)
    {
        if (!compare.RangeEnd.IsEmpty || compare.Result != CompareResult.Equal
            || compare.Target is not (CompareTarget.Mod or CompareTarget.Create or CompareTarget.Version))
        {
            return TxnPlan.Holds(view, compare);
        }

        var wanted = compare.Number;
        var isLive = TryFind(compare.Key, out var entry);
        var guess = _guesses.TryGetValue(compare.Key, out var known) ? known : null;
        var isUnknown = IsInPast && isLive && (guess?.IsSuspect ?? _copy.Suspects.ContainsKey(entry.Modified));

        // The first write has revision 2.
        if (wanted < (compare.Target == CompareTarget.Version ? 1 : 2))
        {
            return wanted == 0 && (!isLive || isUnknown);
        }

        var isOwnWrite = guess is { IsChanged: true };
        var mayHaveLostWrite = IsInPast || _losses > 0 || _copy.Gaps.Count > 0;
        if (!isLive && (!mayHaveLostWrite || (isOwnWrite && guess?.Losses == _losses)))
        {
            return false;
        }

        if (compare.Target == CompareTarget.Version)
        {
            return wanted == entry.Version || (wanted > entry.Version && mayHaveLostWrite);
        }

        if (wanted < RecordSurvey.RevisionMax >> 8)
        {
            SeenRevision = Math.Max(SeenRevision, wanted);
        }

        if (compare.Target == CompareTarget.Create)
        {
            return isOwnWrite || !isLive || wanted == entry.CreateRevision;
        }

        return isOwnWrite || isUnknown || (!isLive && IsInPast)
            ? wanted > (guess?.Floor ?? 0)
            : wanted == entry.Modified.Main || (wanted > entry.Modified.Main
                && (_losses > 0 || RecordGap.AnyHas(_copy.Gaps, new Revision(wanted, 0))));
    }

    /// <summary>Notes that a write has followed a comparison, so that its revision is outdated.</summary>
    internal void Passed(ReadOnlySpan<byte> key, long revision)
    {
        if (_guesses.TryGetValue(key, out var guess) && guess.Changed == Index)
        {
            guess.Floor = Math.Max(guess.Floor, revision);
        }
    }

    /// <summary>Notes a write that is not carried out.</summary>
    internal void LeaveOut(ReadOnlySpan<byte> key, bool isPut)
    {
        var guess = Of(key);
        guess.IsTouched = true;
        guess.IsPutLeftOut |= isPut && !(guess.IsChanged && guess.Losses == _losses);
    }

    internal void Put(WriteTransaction transaction, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, LeaseId lease)
    {
        Change(key);
        transaction.Put(key, value, lease);
    }

    internal void Delete(WriteTransaction transaction, ReadOnlySpan<byte> key)
    {
        Change(key);
        transaction.TryDelete(key);
    }

    /// <summary>Deletes the keys whose values are known to be wrong, unless the log has replaced them.</summary>
    internal void DeleteDamaged()
    {
        foreach (var (revision, record) in _copy.Suspects.Where(static suspect => suspect.Value.Checksum is not null))
        {
            if (TryFind(record.Key, out var entry) && entry.Modified == revision)
            {
                var transaction = _store.BeginWrite();
                Delete(transaction, record.Key);
                transaction.End();
            }
        }
    }

    /// <summary>Returns why a live key may be wrong; null if only lost writes could have made it so.</summary>
    internal KeyDoubt? DoubtOf(ReadOnlySpan<byte> key, Revision modified)
    {
        _guesses.TryGetValue(key, out var guess);
        return guess switch
        {
            { IsChanged: true } => KeyDoubt.Guessed,
            { IsSuspect: true } => KeyDoubt.Damaged,
            null when _copy.Suspects.ContainsKey(modified) || _copy.State.HasHiddenDamage => KeyDoubt.Damaged,
            _ when MayBeCompacted(modified) || MayBeForeign(modified, guess) => KeyDoubt.Revived,
            { IsTouched: true } => KeyDoubt.Guessed,
            _ => null,
        };
    }

    // Without its meta bucket, a state does not tell how far it was compacted.
    private bool MayBeCompacted(Revision modified) => RecordGap.AnyHas(_copy.Gaps, modified)
        && (modified.Main <= _copy.State.Buckets.LastCompaction || _copy.State.Buckets.Damaged.Contains(BucketId.Meta));

    private bool MayBeForeign(Revision modified, Guess? guess) => _copy.MayHaveForeignRecords
        && RecordGap.AnyHas(_copy.Gaps, modified) && (guess is null || guess.Written == LogIndex.Zero);

    // Whether only this deletion has removed a key, and no entry of the log.
    private bool IsUnconfirmed((Revision Revision, byte[] Key) deletion) => !TryFind(deletion.Key, out _)
        && !(_guesses.TryGetValue(deletion.Key, out var guess) && guess.IsChanged)
        && _store.State.Index.TryGet(deletion.Key, deletion.Revision.Main - 1, out _);

    // Whether a key with this record in the state may have had a later one, or another value.
    private bool IsOpen(Revision modified) =>
        modified < _openBefore || RecordGap.AnyHas(_copy.Gaps, modified) || _copy.Suspects.ContainsKey(modified);

    private bool TryFind(ReadOnlySpan<byte> key, out IndexEntry entry) =>
        _store.State.Index.TryGet(key, _store.CurrentRevision, out entry);

    private Guess Of(ReadOnlySpan<byte> key)
    {
        if (!_guesses.TryGetValue(key, out var guess))
        {
            var isLive = TryFind(key, out var entry);
            var isSuspect = isLive && _copy.Suspects.ContainsKey(entry.Modified);
            _guesses[key] = guess = new Guess
            {
                WasLive = isLive,
                IsSuspect = isSuspect || (isLive && _copy.State.HasHiddenDamage),
                Floor = isSuspect ? 0 : entry.Modified.Main - 1,
            };
        }

        return guess;
    }

    private void Change(ReadOnlySpan<byte> key)
    {
        var guess = Of(key);
        (guess.IsTouched, guess.IsSuspect, guess.IsPutLeftOut) = (true, false, false);
        (guess.Changed, guess.Losses) = (Index, _losses);
    }

    private sealed class Guess
    {
        /// <summary>Whether the state has the key.</summary>
        public bool WasLive { get; init; }

        /// <summary>The first entry that puts the value which the state has; zero if there is none.</summary>
        public LogIndex Written { get; set; }

        public bool IsRepeated { get; set; }

        /// <summary>Whether the store has a value that may be damaged.</summary>
        public bool IsSuspect { get; set; }

        /// <summary>Whether an entry may have written it, whatever the replay has decided.</summary>
        public bool IsTouched { get; set; }

        public bool IsPutLeftOut { get; set; }

        /// <summary>The last entry whose write the replay has carried out; zero if there is none.</summary>
        public LogIndex Changed { get; set; }

        public bool IsChanged => Changed != LogIndex.Zero;

        /// <summary>The number of holes in the log before that entry.</summary>
        public int Losses { get; set; }

        /// <summary>After that write, the key's true revision is above this one.</summary>
        public long Floor { get; set; }
    }
}
