using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;
using Netcd.State.Machine.Versions;
using Netcd.Store.Checksums;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;

namespace Netcd.State.Machine.Apply;

/// <summary>
/// Applies normal entries of the log. Their effects get into the backend exactly once: entries at or below its
/// consistent index are already included. The result depends only on the state and the entry, so that every member, Go
/// or C#, gets the same one. Call it inside a write section.
/// </summary>
public sealed class EntryApplier
{
    private const string EntryPlace = "log entry";

    private readonly MvccStore _store;
    private readonly Lessor _lessor;
    private readonly ClusterState _cluster;
    private readonly AlarmStore _alarms;
    private readonly ApplyChecks _checks;
    private readonly Quota _quota;
    private readonly KeyValueApplier _keyValues;
    private readonly AuthApplier _authRequests;
    private readonly ClusterLog? _log;
    private readonly EntryEffects _effects = new();
    private readonly BodyWriter _answer;
    private readonly IKnownDamage _damage;
    private readonly LogIndex _lastAtStart;
    private readonly bool _lacksDatabase;

    /// <param name="parts">The state.</param>
    /// <param name="reports">Gets times and log lines; null for none.</param>
    /// <param name="lastAtStart">The entries up to this one may have been applied before.</param>
    public EntryApplier(MemberParts parts, ApplyReports? reports, LogIndex lastAtStart)
    {
        (_damage, _lastAtStart) = (parts.Damage, lastAtStart);
        _lacksDatabase = parts.Damage.LacksDatabase;
        _answer = _effects.Body;
        _store = parts.Store;
        _lessor = parts.Lessor;
        _cluster = parts.Cluster;
        _alarms = parts.Alarms;
        _checks = parts.Checks;
        _quota = parts.Quota;
        _effects.Keys = reports?.Keys;
        _keyValues = new KeyValueApplier(_store, _lessor) { Times = reports?.Steps, Written = reports?.Keys };
        _authRequests = new AuthApplier(parts.Auth, parts.Tokens, reports?.AuthLog);
        _log = reports?.ClusterLog;
    }

    /// <summary>Whether an entry itself is at fault. All members find that alike, so no disk is to blame.</summary>
    internal static bool IsMalformedEntry(CorruptionException problem) =>
        problem.Place.StartsWith(EntryPlace, StringComparison.Ordinal);

    public EntryEffects Apply(in Entry entry)
    {
        _effects.Clear();
        var isFresh = entry.Index > _store.Backend.ConsistentIndex;
        if (entry.Data.IsEmpty)
        {
            _effects.Kind = EffectKind.TermStarted;
        }
        else
        {
            ApplyData(entry, isFresh);
        }

        if (isFresh)
        {
            Complete(entry);
        }

        return _effects;
    }

    /// <summary>Notes that the backend has all effects of an entry.</summary>
    public void Complete(in Entry entry)
    {
        _checks.Advance(entry.Index);
        _store.Backend.SetConsistent(entry.Index, entry.Term);
    }

    private void ApplyData(in Entry entry, bool isFresh)
    {
        InternalRequestView request;
        try
        {
            request = InternalRequestView.Parse(entry.Data.Span);
        }
        catch (ProtoException)
        {
            _effects.Request = InternalRequestKind.V2;
            ApplyV2(entry, entry.Data.Span, isFresh);
            return;
        }

        _effects.Request = request.Kind;
        _effects.HasInvalidString = !LoggedNames.AreUtf8(request.Kind, request.Message, request.UserName);
        switch (request.Kind)
        {
            case InternalRequestKind.V2:
                ApplyV2(entry, request.Message, isFresh);
                break;
            case InternalRequestKind.ClusterVersionSet:
                SetVersion(entry, MembershipRequests.DecodeVersion(request.Message), isFresh);
                Answer(request.Id, Refusal.None, 0);
                break;
            case InternalRequestKind.ClusterMemberAttributesSet:
                var (id, name, urls) = MembershipRequests.DecodeAttributes(request.Message);

                // Decoding replaces the bytes that are not UTF-8.
                _effects.HasInvalidString = urls.Append(name).Any(static text => text.Contains('\uFFFD'));
                SetAttributes(entry, id, name, urls);
                Answer(request.Id, Refusal.None, 0);
                break;
            case InternalRequestKind.DowngradeInfoSet:
                if (isFresh)
                {
                    _cluster.SetDowngradeTarget(MembershipRequests.DecodeDowngrade(request.Message));
                }

                Answer(request.Id, Refusal.None, 0);
                break;
            case InternalRequestKind.DowngradeVersionTest:
                break;
            default:
                if (isFresh)
                {
                    ApplyToStore(entry, request);
                }

                break;
        }
    }

    private void ApplyV2(in Entry entry, ReadOnlySpan<byte> message, bool isFresh)
    {
        V2Request request;
        try
        {
            request = V2Request.Parse(message);
        }
        catch (ProtoException malformed)
        {
            throw new CorruptionException($"{EntryPlace} {entry.Index}", malformed.Message, malformed);
        }

        if (request.TryReadAttributes(out var member))
        {
            SetAttributes(entry, member.Id, member.Name, member.ClientUrls);
        }
        else if (request.SetsVersion)
        {
            SetVersion(entry, request.Text, isFresh);
        }
        else if (isFresh && request.WritesUserKey)
        {
            (_effects.Kind, _effects.V2Path) = (EffectKind.V2KeyDropped, request.Path);
        }

        Answer(request.Id, Refusal.None, 0);
    }

    private void SetVersion(in Entry entry, string version, bool isFresh)
    {
        if (!_cluster.Includes(entry.Index))
        {
            var previous = _cluster.Version;
            _cluster.SetVersion(version);
            _checks.VersionChanged(isFresh);
            _log?.VersionChanged(previous, version);
            _effects.Kind = previous.Length > 0 && ServerVersion.IsLower(version, previous)
                ? EffectKind.VersionLowered
                : EffectKind.VersionRaised;
        }
        else
        {
            (_effects.Kind, _effects.Version) = (EffectKind.VersionReplayed, version);
        }
    }

    private void SetAttributes(in Entry entry, MemberId id, string name, IReadOnlyList<string> clientUrls)
    {
        if (!_cluster.Includes(entry.Index) && _cluster.TrySetAttributes(id, name, clientUrls))
        {
            _effects.Kind = EffectKind.MemberPublished;
        }
    }

    private void ApplyToStore(in Entry entry, in InternalRequestView request)
    {
        if (request.OldestEtcd is { } release)
        {
            _checks.EtcdAnnounced(new OldestEtcd(release), entry.Index);
        }

        if (_lacksDatabase)
        {
            return;
        }

        if (_checks.Check(request) is var refusal && refusal != Refusal.None)
        {
            if (refusal is not (Refusal.NoSpace or Refusal.Corrupt) && _checks.IsAllowedByOlderEtcd(request))
            {
                _log?.TransactionDenied(entry.Index);
            }

            Answer(request.Id, refusal, 0);
            return;
        }

        switch (request.Kind)
        {
            case InternalRequestKind.Put or InternalRequestKind.Txn or InternalRequestKind.LeaseGrant:
                ApplyGrowing(entry.Index, request);
                break;
            case InternalRequestKind.DeleteRange:
                var deletion = DeleteRangeRequestView.Parse(request.Message);
                Answer(request.Id, _keyValues.DeleteRange(deletion, _answer, out var deleted), deleted);
                break;
            case InternalRequestKind.Compaction:
                ApplyCompaction(request);
                break;
            case InternalRequestKind.LeaseRevoke:
                Answer(request.Id, RevokeLease(request.Message), 0);
                break;
            case InternalRequestKind.LeaseCheckpoint:
                CheckpointLeases(request.Message);
                Answer(request.Id, Refusal.None, 0);
                break;
            case InternalRequestKind.Alarm:
                ApplyAlarm(AlarmRequestView.Parse(request.Message));
                Answer(request.Id, Refusal.None, 0);
                break;
            case InternalRequestKind.Range:
                // These have no effect; this program never writes them to the log.
                Answer(request.Id, Refusal.UnknownMethod, 0);
                break;
            case var kind when AuthApplier.Handles(kind):
                Answer(request.Id, _authRequests.Apply(request, entry.Index, _answer), 0);
                break;
            default:
                throw new UnsupportedEntryException(entry.Index, request.Kind);
        }
    }

    private void ApplyAlarm(in AlarmRequestView request)
    {
        var wasRaised = _alarms.Has(request.Alarm);
        var before = _alarms.All;
        _alarms.Apply(request, _answer);
        _checks.AlarmApplied(request.Alarm, wasRaised);
        if (!ReferenceEquals(_alarms.All, before))
        {
            _log?.AlarmChanged(new Alarm(request.Member, request.Alarm), request.Action == AlarmAction.Activate);
        }
    }

    // A request that exceeds the quota is carried out and refused afterwards, as in etcd, so that members with
    // databases of different size still have equal data.
    private void ApplyGrowing(LogIndex index, in InternalRequestView request)
    {
        var fits = _quota.Allows(request.Kind, request.Message);
        var (before, revision, refusal) = (_store.CurrentRevision, 0L, Refusal.Damaged);
        try
        {
            refusal = _damage.IsRefused(index) ? refusal : request.Kind switch
            {
                InternalRequestKind.Put => _keyValues.Put(PutRequestView.Parse(request.Message), _answer, out revision),
                InternalRequestKind.Txn => _keyValues.Txn(TxnRequestView.Parse(request.Message), _answer, out revision),
                _ => GrantLease(request.Message),
            };
        }
        catch (CorruptionException damage)
        {
            if (_store.CurrentRevision != before || !_store.Survives(damage))
            {
                throw;
            }

            RefuseForDamage(index, damage);
        }

        if (refusal == Refusal.Damaged)
        {
            _effects.Kind = EffectKind.RefusedForDamage;
        }

        if (refusal == Refusal.None && !fits)
        {
            (_effects.Kind, refusal) = (EffectKind.QuotaExceeded, Refusal.NoSpace);
        }

        Answer(request.Id, refusal, revision);
    }

    // The entry's outcome depends on a damaged record. A replay must have the same result, so the refusal is stored
    // first. The member cannot go on if the entry may have been acknowledged before the start, or if a learner would
    // carry it out.
    private void RefuseForDamage(LogIndex index, CorruptionException damage)
    {
        var wasKnown = damage is DamagedRecordException found && _damage.WasKnownBefore(index, found.Record);
        if ((index <= _lastAtStart && !wasKnown) || _cluster.Members.Count > 1)
        {
            throw new CorruptionException(damage.Place, $"{damage.Problem}, and entry {index} depends on it", damage);
        }

        _damage.Refuse(index, _store.Backend.CommittedIndex);
    }

    private void ApplyCompaction(in InternalRequestView request)
    {
        var compaction = CompactionRequestView.Parse(request.Message);
        var refusal = RangeAnswer.RefusalOf(_store.Compact(compaction.Revision, out var finished));
        _effects.Kind = EffectKind.Compaction;
        _effects.Physical = compaction.IsPhysical && !finished.IsCompleted ? (finished, compaction.Revision) : null;
        Answer(request.Id, refusal, _store.CurrentRevision);
    }

    private Refusal GrantLease(ReadOnlySpan<byte> message)
    {
        var request = LeaseGrantRequestView.Parse(message);
        var status = _lessor.Grant(request.Id, request.TtlSeconds, out var ttlSeconds);
        if (status == LeaseStatus.Ok)
        {
            _answer.Int64(AnswerFields.LeaseId, request.Id.Value);
            _answer.Int64(AnswerFields.LeaseTtl, ttlSeconds);
        }

        return RefusalOf(status);
    }

    private Refusal RevokeLease(ReadOnlySpan<byte> message)
    {
        var id = LeaseIdRequest.Parse(message);
        var status = _lessor.BeginRevoke(id, out var keys);
        if (status != LeaseStatus.Ok)
        {
            return RefusalOf(status);
        }

        var transaction = _store.BeginWrite();
        try
        {
            foreach (var key in keys)
            {
                if (transaction.TryDelete(key))
                {
                    _effects.Keys?.AddRevoked(key, id);
                }
            }

            _lessor.CompleteRevoke(id);
        }
        finally
        {
            transaction.End();
        }

        return Refusal.None;
    }

    private void CheckpointLeases(ReadOnlySpan<byte> message)
    {
        // All programs that can open data of this level know the field.
        var isPersisted = !ServerVersion.IsLower(_cluster.Version, "3.6.0");
        foreach (var item in new RepeatedMessages(message, 1))
        {
            var checkpoint = LeaseCheckpointView.Parse(item);
            _lessor.Checkpoint(checkpoint.Id, checkpoint.RemainingTtlSeconds, isPersisted);
        }
    }

    private static Refusal RefusalOf(LeaseStatus status) => status switch
    {
        LeaseStatus.Ok => Refusal.None,
        LeaseStatus.Exists => Refusal.LeaseExists,
        LeaseStatus.TtlTooLarge => Refusal.LeaseTtlTooLarge,
        _ => Refusal.LeaseNotFound,
    };

    private void Answer(ulong id, Refusal refusal, long revision)
    {
        _effects.RequestId = id;
        _effects.Refusal = refusal;
        _effects.Revision = revision;
    }
}

/// <summary>Who is told what the entries do. No result depends on them.</summary>
/// <param name="Steps">Measures transactions.</param>
/// <param name="AuthLog">Logs changes of users and roles.</param>
/// <param name="ClusterLog">Logs changes of members, alarms and versions.</param>
/// <param name="Keys">Lists the keys that each entry writes, for the access log.</param>
public sealed record ApplyReports(ITxnSteps Steps, AuthLog? AuthLog, ClusterLog? ClusterLog, WrittenKeys? Keys);
