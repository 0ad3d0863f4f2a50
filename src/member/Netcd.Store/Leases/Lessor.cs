using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.Metrics;

namespace Netcd.Store.Leases;

/// <summary>
/// The leases of this member. The applier grants, revokes, attaches, detaches and checkpoints; any thread may renew and
/// read. Only the primary, which is the leader's lessor, counts time; on other members leases never expire.
/// </summary>
/// <remarks>
/// One lock guards everything. The store is called outside of it, except during a hold, and always by the applier.
/// What the applier does depends only on its calls: the clock affects only expiries, which are not part of the
/// replicated state. Upstream: server/lease/lessor.go.
/// </remarks>
public sealed partial class Lessor
{
    /// <summary>Largest TTL that a grant may request.</summary>
    public const long MaxTtlSeconds = 9_000_000_000;

    /// <summary>Remaining seconds of a lease that does not count down: Go's longest duration.</summary>
    public const long ForeverSeconds = 9_223_372_036;

    private readonly Lock _lock = new();

    // Taken first by readers that copy all leases or keys, so that a renewal waits for one such copy at most.
    private readonly Lock _copying = new();
    private readonly ILeaseStore _store;
    private readonly LessorOptions _options;

    private readonly Dictionary<byte[], Lease> _keys = new(KeyComparer.Instance);
    private readonly LeaseHeap _expiries = new();
    private readonly PriorityQueue<LeaseId, TimeSpan> _checkpoints = new();
    private readonly HashSet<Lease> _undecided = [];
    private Dictionary<LeaseId, Lease> _leases = [];
    private bool _isPrimary;
    private TimeSpan _extensionEnd;

    public Lessor(ILeaseStore store, LessorOptions options, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(time);
        _store = store;
        _options = options;
        Clock = new LeaseClock(time);
    }

    public LeaseClock Clock { get; }

    /// <summary>
    /// Keeps other threads out until <see cref="EndHold"/>, so that no call of this thread has to wait. Returns false
    /// if another thread is inside: copying all leases, or all keys of one, takes a while.
    /// </summary>
    public bool TryHold() => _lock.TryEnter();

    public void EndHold() => _lock.Exit();

    /// <summary>Whether this lessor counts time and renews.</summary>
    public bool IsPrimary
    {
        get
        {
            lock (_lock)
            {
                return _isPrimary;
            }
        }
    }

    /// <summary>Number of leases.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _leases.Count;
            }
        }
    }

    /// <summary>Leases granted, revoked and renewed since the start, for metrics.</summary>
    public long GrantedTotal { get; private set; }

    /// <inheritdoc cref="GrantedTotal"/>
    public long RevokedTotal { get; private set; }

    /// <inheritdoc cref="GrantedTotal"/>
    public long RenewedTotal { get; private set; }

    /// <summary>TTLs of granted leases.</summary>
    public Histogram TtlSeconds { get; } = new(Histogram.Exponential(1, 2, 24));

    private TimeSpan Now => Clock.Now;

    /// <summary>
    /// Applies a grant and writes its record. <paramref name="effectiveTtlSeconds"/> is the TTL, raised to the minimum
    /// if necessary.
    /// </summary>
    public LeaseStatus Grant(LeaseId id, long ttlSeconds, out long effectiveTtlSeconds)
    {
        effectiveTtlSeconds = Math.Max(ttlSeconds, _options.MinTtlSeconds);
        if (id.IsNone)
        {
            return LeaseStatus.NotFound;
        }

        if (ttlSeconds > MaxTtlSeconds)
        {
            return LeaseStatus.TtlTooLarge;
        }

        if (Contains(id))
        {
            return LeaseStatus.Exists;
        }

        var lease = new Lease(id, effectiveTtlSeconds);
        Persist(lease);
        lock (_lock)
        {
            _leases.Add(id, lease);
            GrantedTotal++;
            TtlSeconds.Observe(effectiveTtlSeconds);
            if (_isPrimary)
            {
                Refresh(lease, Now, TimeSpan.Zero);
                ScheduleCheckpoint(lease, Now);
            }
        }

        return LeaseStatus.Ok;
    }

    /// <summary>
    /// Applies the first half of a revocation: returns the attached keys in ascending byte order, which the caller
    /// deletes in one write transaction before <see cref="CompleteRevoke"/>. From here on, the lease cannot be renewed.
    /// </summary>
    public LeaseStatus BeginRevoke(LeaseId id, out IReadOnlyList<byte[]> keys)
    {
        byte[][] sorted;
        lock (_lock)
        {
            if (!_leases.TryGetValue(id, out var lease))
            {
                keys = [];
                return LeaseStatus.NotFound;
            }

            lease.IsRevoking = true;
            sorted = KeysOf(lease);
        }

        // Every member must delete in the same order; otherwise their revisions differ. Renewals do not wait for this.
        sorted.AsSpan().Sort(static (left, right) => left.AsSpan().SequenceCompareTo(right));
        keys = sorted;
        return LeaseStatus.Ok;
    }

    /// <summary>Applies the second half, before the same transaction ends: deletes the record and the lease.</summary>
    public void CompleteRevoke(LeaseId id)
    {
        _store.DeleteLease(id);
        lock (_lock)
        {
            Invariant.Check(_leases.Remove(id, out var lease) && lease.IsRevoking);
            foreach (var key in KeysOf(lease))
            {
                Detach(lease, key);
            }

            _leases.ShrinkIfSparse();
            _expiries.Remove(lease);
            RevokedTotal++;
            Decide(lease, LeaseStatus.NotFound);
        }
    }

    /// <summary>Applies a checkpoint; unknown leases are ignored.</summary>
    /// <param name="id">The lease.</param>
    /// <param name="remainingTtlSeconds">The remaining TTL; 0 means the full TTL.</param>
    /// <param name="isPersisted">Whether to write it to the store, regardless of the options.</param>
    public void Checkpoint(LeaseId id, long remainingTtlSeconds, bool isPersisted = false)
    {
        Lease? lease;
        lock (_lock)
        {
            if (!_leases.TryGetValue(id, out lease))
            {
                return;
            }

            lease.CheckpointSeconds = remainingTtlSeconds;
            if (_isPrimary)
            {
                ScheduleCheckpoint(lease, Now);
            }
        }

        if (isPersisted || _options.CheckpointsPersisted)
        {
            Persist(lease);
        }
    }

    /// <summary>Whether a lease exists.</summary>
    public bool Contains(LeaseId id)
    {
        lock (_lock)
        {
            return _leases.ContainsKey(id);
        }
    }

    /// <summary>Attaches a key to a lease instead of its previous one. An unknown lease changes nothing.</summary>
    public LeaseStatus Attach(LeaseId id, ReadOnlySpan<byte> key)
    {
        lock (_lock)
        {
            if (!_leases.TryGetValue(id, out var lease))
            {
                return LeaseStatus.NotFound;
            }

            var keys = _keys.GetAlternateLookup<ReadOnlySpan<byte>>();
            if (!keys.TryGetValue(key, out var owned, out var before))
            {
                owned = key.ToArray();
            }
            else if (before == lease)
            {
                return LeaseStatus.Ok;
            }
            else
            {
                Invariant.Check(before.Keys is not null && before.Keys.Remove(owned));
                before.Keys.ShrinkIfSparse();
            }

            _keys[owned] = lease;
            Invariant.Check((lease.Keys ??= []).Add(owned));
            NoteAttached(lease, key);
            return LeaseStatus.Ok;
        }
    }

    /// <summary>Detaches a key from its lease; does nothing if it has none.</summary>
    public void Detach(ReadOnlySpan<byte> key)
    {
        lock (_lock)
        {
            if (_keys.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out var owned, out var lease))
            {
                Detach(lease, owned);
            }
        }
    }

    /// <summary>Detaches every key.</summary>
    internal void DetachAll()
    {
        lock (_lock)
        {
            _keys.Clear();
            foreach (var lease in _leases.Values)
            {
                lease.Keys = null;
            }
        }
    }

    /// <summary>The lease of a key, or <see cref="LeaseId.None"/>.</summary>
    public LeaseId GetLease(ReadOnlySpan<byte> key)
    {
        lock (_lock)
        {
            var keys = _keys.GetAlternateLookup<ReadOnlySpan<byte>>();
            return keys.TryGetValue(key, out var lease) ? lease.Id : LeaseId.None;
        }
    }

    /// <summary>
    /// Replaces all leases with those of the records, in one step for other threads. Waiting renewals are told that
    /// their lease is gone. The store attaches the keys afterwards.
    /// </summary>
    /// <exception cref="CorruptionException">A record is not a leasepb.Lease.</exception>
    public void Restore(IEnumerable<byte[]> records)
    {
        ArgumentNullException.ThrowIfNull(records);
        Dictionary<LeaseId, Lease> leases = [];
        foreach (var record in records)
        {
            var stored = LeaseRecord.Parse(record);
            var ttl = Math.Max(stored.TtlSeconds, _options.MinTtlSeconds);
            leases[stored.Id] = new Lease(stored.Id, ttl) { CheckpointSeconds = stored.RemainingTtlSeconds };
        }

        lock (_lock)
        {
            Invariant.Check(!_isPrimary || leases.Count == 0);
            DecideAll(LeaseStatus.NotFound);
            _leases = leases;
            _keys.Clear();
            _expiries.Clear();
            _checkpoints.Clear();
        }
    }

    private static byte[][] KeysOf(Lease lease) => lease.Keys is null ? [] : [.. lease.Keys];

    private void Detach(Lease lease, byte[] key)
    {
        Invariant.Check(_keys.Remove(key));
        Invariant.Check(lease.Keys is not null && lease.Keys.Remove(key));
        _keys.ShrinkIfSparse();
        lease.Keys.ShrinkIfSparse();
    }

    private void Persist(Lease lease)
    {
        Span<byte> record = stackalloc byte[LeaseRecord.BytesMax];
        var length = new LeaseRecord(lease.Id, lease.TtlSeconds, lease.CheckpointSeconds).Write(record);
        _store.PutLease(lease.Id, record[..length]);
    }
}
