using Netcd.Backup.Format;

namespace Netcd.Backup.Replay;

/// <summary>Works out which leases existed at a moment, from those of a snapshot and the recorded changes.</summary>
/// <remarks>
/// A change of leases is only known to lie between two lists. If the moment lies between them too, the keys decide: a
/// lease with keys exists. For a lease without keys, the nearer list decides: by time, or by revision if the
/// revision was fetched late.
/// </remarks>
public sealed class LeaseLedger
{
    /// <summary>For a lease that had ended before the backup could ask about it.</summary>
    public const long UnknownTtlSeconds = 60;

    private readonly ClusterMoment _moment;
    private readonly DateTimeOffset _saved;
    private readonly HashSet<long> _held = [];
    private readonly Dictionary<long, long> _usedLater = [];
    private readonly Dictionary<long, long> _ttls = [];
    private readonly List<LeaseChange> _open = [];
    private DateTimeOffset? _time;

    public LeaseLedger(RestorePoint point, SnapshotName snapshot, IEnumerable<GrantedLease> saved)
    {
        (_moment, _saved, _time) = (point.Moment, snapshot.Time, point.Time);
        foreach (var lease in saved)
        {
            _held.Add(lease.Id);
            _ttls[lease.Id] = lease.TtlSeconds;
        }
    }

    /// <summary>Notes the time of the moment's revision.</summary>
    public void Reached(RevisionStart start) => _time ??= start.IsLate ? null : start.Time;

    /// <summary>Notes that a write after the moment uses a lease.</summary>
    public void UsedLater(long id, long revision) => _usedLater.TryAdd(id, revision);

    public void Add(GrantedLease lease) => _ttls.TryAdd(lease.Id, lease.TtlSeconds);

    public void Add(LeaseChange change)
    {
        if (change.Until.Time < _saved)
        {
            return;
        }

        // An ID may be granted again later, with another time to live.
        var isFuture = _moment.IsAtOrBefore(change.Since);
        var isPast = change.Until.IsAtOrBefore(_moment);
        foreach (var lease in change.Granted)
        {
            _ttls[lease.Id] = isPast || !_ttls.TryGetValue(lease.Id, out var known) ? lease.TtlSeconds : known;
        }

        if (isPast)
        {
            _held.ExceptWith(RevokedBy(change));
            _held.UnionWith(change.Granted.Select(static lease => lease.Id));
        }
        else if (!isFuture)
        {
            _open.Add(change);
        }
    }

    /// <summary>The leases that exist whatever the keys say.</summary>
    public IReadOnlySet<long> Certain() => _held.Except(_open.SelectMany(RevokedBy)).ToHashSet();

    /// <summary>Returns the leases of the moment, ordered by ID.</summary>
    /// <param name="used">
    /// Of the leases that are not certain, those that a key had at some time up to the moment.
    /// </param>
    /// <param name="attached">Of these, those that a key has at the moment.</param>
    public IReadOnlyList<GrantedLease> Resolve(IReadOnlySet<long> used, IReadOnlySet<long> attached)
    {
        foreach (var change in _open)
        {
            var isNearer = _time is null
                ? _moment.Revision - change.Since.Revision > change.Until.Revision - _moment.Revision
                : _time >= change.Since.Time + ((change.Until.Time - change.Since.Time) / 2);

            // A lease that had keys and has none is most likely the reason why they are gone. That takes a revision.
            var hasRevision = _moment.Revision > change.Since.Revision;
            _held.ExceptWith(
            [
                .. RevokedBy(change)
                    .Where(id => !_usedLater.ContainsKey(id) && (isNearer || (hasRevision && used.Contains(id)))),
            ]);

            // A lease is most likely granted just before its first key.
            _held.UnionWith(change.Granted.Select(static lease => lease.Id).Where(id => used.Contains(id)
                || (isNearer && _usedLater.GetValueOrDefault(id, long.MaxValue) > change.Until.Revision)));
        }

        _open.Clear();
        return
        [
            .. _held.Union(attached).Order()
                .Select(id => new GrantedLease(id, _ttls.GetValueOrDefault(id, UnknownTtlSeconds))),
        ];
    }

    public bool KnowsTtl(long id) => _ttls.ContainsKey(id);

    private IReadOnlyList<long> RevokedBy(LeaseChange change) =>
        change.IsComplete ? [.. _held.Except(change.Granted.Select(static lease => lease.Id))] : change.Revoked;
}
