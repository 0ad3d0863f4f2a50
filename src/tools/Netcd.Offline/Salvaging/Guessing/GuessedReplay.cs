using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Offline.Salvaging.Remains;
using Netcd.State.Machine;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Wal.Salvage;

namespace Netcd.Offline.Salvaging.Guessing;

/// <summary>
/// Replays a log onto a state that lacks records, or over lost entries. Entries that are older than the state bring
/// back keys whose records are lost. Every key that it touches counts as uncertain.
/// </summary>
internal sealed class GuessedReplay
{
    private readonly SalvagedStore _store;
    private readonly StateCopy _copy;
    private readonly MemberParts _parts;
    private readonly AuthSigns _auth;

    // The parts of the current request.
    private readonly List<(RequestOpKind Kind, byte[] Message, bool IsChosen)> _writes = [];
    private readonly List<(byte[] Key, long Revision)> _compared = [];

    internal GuessedReplay(SalvagedStore store, StateCopy copy)
    {
        (_store, _copy, _parts) = (store, copy, store.Parts);
        _auth = new AuthSigns(_parts.Auth);
        Keys = new GuessedKeys(_parts.Store, copy);
        Leases = new GuessedLeases(_parts, copy, Keys);
    }

    internal GuessedKeys Keys { get; }

    internal GuessedLeases Leases { get; }

    /// <summary>Keys with an earlier record may have had a later write that no file has.</summary>
    internal Revision OutdatedBefore { get; private set; }

    private bool MayLackUsers => _copy.LacksUsers || Leases.HasLostEntries;

    /// <summary>Goes through the entries that the state has applied, if it has lost any of their effects.</summary>
    internal void ReplayPast(SalvageWork work, DamagedLog log)
    {
        var last = _copy.State.Index;
        if (!_copy.IsWhole)
        {
            // The log has all writes since this record.
            var covered = FindAnchor(work, log, last);
            OutdatedBefore = Keys.RecentGaps.Where(gap => gap.After < covered).Select(static gap => gap.Before)
                .DefaultIfEmpty().Max();
            foreach (var entry in work.Read("searching the log for lost keys", log, LogIndex.Zero, last))
            {
                Apply(entry);
            }
        }

        Keys.Index = last.Next;
        Leases.ReachState();
        Keys.DeleteDamaged();
        _auth.IsOn = _parts.Auth.State.IsEnabled || (_auth.IsOn && _copy.LacksUsers);
    }

    internal void NoteLostEntries()
    {
        Keys.NoteLostEntries();
        (Leases.HasLostEntries, OutdatedBefore) = (true, RecordGap.End);
    }

    internal void Apply(in Entry entry)
    {
        Keys.Index = entry.Index;
        var request = LoggedWrites.RequestOf(entry);
        _auth.Add(request);
        switch (request.Kind)
        {
            case InternalRequestKind.Put or InternalRequestKind.DeleteRange or InternalRequestKind.Txn:
                Write(request);
                break;
            case InternalRequestKind.LeaseGrant when IsAllowed(request):
                Leases.Grant(LeaseGrantRequestView.Parse(request.Message));
                break;
            case InternalRequestKind.LeaseRevoke when request.UserName.IsEmpty || IsAllowed(request):
                Leases.Revoke(LeaseIdRequest.Parse(request.Message));
                break;
            case InternalRequestKind.LeaseGrant or InternalRequestKind.LeaseRevoke or InternalRequestKind.Compaction:
                break;
            default:
                ApplyOther(entry, request);
                break;
        }

        _store.Flush();
    }

    // Returns the oldest record of the state that an entry has written after the last hole in the log.
    private Revision FindAnchor(SalvageWork work, DamagedLog log, LogIndex last)
    {
        var unbrokenAfter = log.Holes(LogIndex.Zero, last) is [.., var hole] ? hole.Last : LogIndex.Zero;
        List<(Revision Revision, byte[] Key, long Writes)> anchors = [];
        var writes = 0L;
        foreach (var entry in work.Read("comparing the database with the log", log, LogIndex.Zero, last))
        {
            Keys.Index = entry.Index;
            if (LoggedWrites.MayChangeKeys(entry))
            {
                writes++;
            }

            var mayAnchor = entry.Index > unbrokenAfter && LoggedWrites.IsUpdate(entry);
            var reader = _parts.Store.BeginWrite();
            LoggedWrites.VisitPuts(entry, (in PutRequestView put, bool _) =>
            {
                if (Keys.Match(reader, put) is { } revision && mayAnchor)
                {
                    anchors.Add((revision, put.Key.ToArray(), writes));
                }
            });
            reader.End();
            _store.Flush();
        }

        // A put may repeat an old value. Then too few entries follow it for the revisions that follow the record.
        var newest = _copy.State.Surveyed?.Last.Main ?? 0;
        return anchors
            .Where(anchor => Keys.IsUnique(anchor.Key) && writes - anchor.Writes >= newest - anchor.Revision.Main)
            .Select(static anchor => anchor.Revision).DefaultIfEmpty(RecordGap.End).Min();
    }

    private void ApplyOther(in Entry entry, in InternalRequestView request)
    {
        // Without the check of its sender, a request that the member has refused could make anybody root.
        var isUnchecked = AuthApplier.Handles(request.Kind) && MayLackUsers && !_parts.Auth.State.IsEnabled
            && (request.UserName.IsEmpty ? _auth.IsOn : !AuthSigns.IsBeforeUsers(request) && !_auth.IsOfRoot(request));
        if (!Leases.IsInPast && !isUnchecked)
        {
            _store.Apply(entry);
        }
    }

    // The users and alarms of an earlier time are unknown. So only a request after the state gets all checks.
    private bool IsAllowed(InternalRequestView request)
    {
        var users = _parts.Auth.State;
        if (!Leases.IsInPast && !MayLackUsers)
        {
            return _parts.Checks.Check(request) == Refusal.None;
        }

        if (request.UserName.IsEmpty)
        {
            return !_auth.IsOn || request.Kind == InternalRequestKind.LeaseGrant;
        }

        request.AuthRevision = users.Revision;
        return users.FindUser(request.UserName) is null
            || _parts.Checks.Check(request) is Refusal.None or Refusal.NoSpace or Refusal.Corrupt;
    }

    private void Write(in InternalRequestView request)
    {
        _writes.Clear();
        _compared.Clear();
        var isAllowed = IsAllowed(request) && !_parts.Damage.IsRefused(Keys.Index);
        var transaction = _parts.Store.BeginWrite();
        Decide(
            new WriteView(transaction),
            request.Kind switch
            {
                InternalRequestKind.Put => RequestOpKind.Put,
                InternalRequestKind.DeleteRange => RequestOpKind.DeleteRange,
                _ => RequestOpKind.Txn,
            },
            request.Message,
            isChosen: true);
        isAllowed = isAllowed && _writes.TrueForAll(write =>
            !write.IsChosen || write.Kind != RequestOpKind.Put
                || Leases.Admit(PutRequestView.Parse(write.Message).Lease));
        foreach (var (kind, message, isChosen) in _writes)
        {
            if (kind == RequestOpKind.Put)
            {
                Put(transaction, PutRequestView.Parse(message), isChosen && isAllowed);
            }
            else
            {
                Delete(transaction, DeleteRangeRequestView.Parse(message), isChosen && isAllowed);
            }
        }

        transaction.End();
        _compared.ForEach(compare => Keys.Passed(compare.Key, compare.Revision));
    }

    private void Decide(WriteView view, RequestOpKind kind, ReadOnlySpan<byte> message, bool isChosen)
    {
        if (kind is RequestOpKind.Put or RequestOpKind.DeleteRange)
        {
            _writes.Add((kind, message.ToArray(), isChosen));
        }

        if (kind != RequestOpKind.Txn)
        {
            return;
        }

        var txn = TxnRequestView.Parse(message);
        var holds = isChosen;
        foreach (var part in txn.Compares)
        {
            var compare = CompareView.Parse(part);
            holds = holds && Keys.Holds(view, compare);
            if (holds && compare is { Target: CompareTarget.Mod, Result: CompareResult.Equal })
            {
                _compared.Add((compare.Key.ToArray(), compare.Number));
            }
        }

        foreach (var branch in (ReadOnlySpan<bool>)[true, false])
        {
            foreach (var part in txn.Branch(branch))
            {
                var operation = RequestOpView.Parse(part);
                Decide(view, operation.Kind, operation.Message, isChosen && branch == holds);
            }
        }
    }

    private void Put(WriteTransaction transaction, in PutRequestView put, bool isChosen)
    {
        if (Keys.IsSettled(put.Key))
        {
            return;
        }

        ReadOnlySpan<byte> stored = default;
        if (!isChosen || ((put.IgnoreValue || put.IgnoreLease) && !transaction.TryGetStored(put.Key, out stored)))
        {
            Keys.LeaveOut(put.Key, isPut: true);
            return;
        }

        var previous = StoredKeyValue.Parse(stored);
        var lease = !put.IgnoreLease ? put.Lease : _parts.Lessor.Contains(previous.Lease) ? previous.Lease : default;
        Keys.Put(transaction, put.Key, put.IgnoreValue ? previous.Value : put.Value, lease);
    }

    private void Delete(WriteTransaction transaction, in DeleteRangeRequestView deletion, bool isChosen)
    {
        List<byte[]> keys = [];
        if (deletion.RangeEnd.IsEmpty)
        {
            keys.Add(deletion.Key.ToArray());
        }
        else
        {
            var index = _parts.Store.State.Index;
            using var cursor = index.OpenCursor(deletion.Key, deletion.RangeEnd, transaction.Revision);
            while (cursor.MoveNext())
            {
                keys.Add(cursor.Key.ToArray());
            }
        }

        foreach (var key in keys.Where(key => !Keys.IsSettled(key)))
        {
            if (isChosen)
            {
                Keys.Delete(transaction, key);
            }
            else
            {
                Keys.LeaveOut(key, isPut: false);
            }
        }
    }
}
