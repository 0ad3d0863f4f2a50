using Netcd.Base;

namespace Netcd.Store.Leases;

/// <content>Time: renewals, expiry, checkpoints, and what leaders do.</content>
public sealed partial class Lessor
{
    /// <summary>
    /// Restarts a lease's TTL. Thread safe. <see cref="LeaseStatus.Expired"/> means that its revocation is due or in
    /// progress; see <see cref="WhenDecidedAsync"/>. After <see cref="LeaseStatus.MustClearCheckpoint"/>, propose a
    /// checkpoint of zero seconds and, once it is applied, call this again.
    /// </summary>
    public LeaseStatus Renew(LeaseId id, out long ttlSeconds)
    {
        ttlSeconds = 0;
        lock (_lock)
        {
            if (!_isPrimary)
            {
                return LeaseStatus.NotPrimary;
            }

            if (!_leases.TryGetValue(id, out var lease))
            {
                return LeaseStatus.NotFound;
            }

            var now = Now;
            if (lease.IsRevoking || lease.Expiry <= now)
            {
                return LeaseStatus.Expired;
            }

            // A checkpoint from before the renewal would make the next leader end the lease early.
            if (_options.CheckpointsEnabled && (lease.CheckpointSeconds > 0 || lease.CheckpointsPending > 0))
            {
                return LeaseStatus.MustClearCheckpoint;
            }

            // The former leader may still renew this lease, and relies on the extension.
            if (now >= _extensionEnd || (lease.Expiry - now).TotalSeconds < lease.TtlSeconds)
            {
                Refresh(lease, now, TimeSpan.Zero);
            }

            RenewedTotal++;
            ttlSeconds = lease.TtlSeconds;
            return LeaseStatus.Ok;
        }
    }

    /// <summary>
    /// To be called after <see cref="LeaseStatus.Expired"/>. Completes with <see cref="LeaseStatus.NotFound"/> when the
    /// lease is revoked, or with <see cref="LeaseStatus.NotPrimary"/> if this lessor is demoted first; with
    /// <see cref="LeaseStatus.Ok"/> at once if the lease has not expired.
    /// </summary>
    public Task<LeaseStatus> WhenDecidedAsync(LeaseId id, CancellationToken cancellation)
    {
        lock (_lock)
        {
            if (!_isPrimary || !_leases.TryGetValue(id, out var lease))
            {
                return Task.FromResult(_isPrimary ? LeaseStatus.NotFound : LeaseStatus.NotPrimary);
            }

            if (!lease.IsRevoking && lease.Expiry > Now)
            {
                return Task.FromResult(LeaseStatus.Ok);
            }

            if (lease.Decision is null)
            {
                lease.Decision = new();
                _undecided.Add(lease);
            }

            return lease.Decision.Task.WaitAsync(cancellation);
        }
    }

    /// <summary>Returns the current state of a lease. Thread safe.</summary>
    public bool TryGet(LeaseId id, out LeaseInfo lease)
    {
        lock (_lock)
        {
            if (!_leases.TryGetValue(id, out var found))
            {
                lease = default;
                return false;
            }

            var remaining = found.Expiry == Lease.Never
                ? ForeverSeconds
                : (found.Expiry - Now).Ticks / TimeSpan.TicksPerSecond;
            lease = new LeaseInfo(id, found.TtlSeconds, remaining);
            return true;
        }
    }

    /// <summary>
    /// Returns the keys attached to a lease, in no particular order; empty for an unknown lease. The caller must not
    /// change the arrays.
    /// </summary>
    public IReadOnlyList<byte[]> Keys(LeaseId id)
    {
        lock (_copying)
        {
            lock (_lock)
            {
                return _leases.TryGetValue(id, out var lease) ? KeysOf(lease) : [];
            }
        }
    }

    /// <summary>Returns all leases in the order of their expiry.</summary>
    public IReadOnlyList<LeaseId> Leases()
    {
        Lease[] all;
        lock (_copying)
        {
            lock (_lock)
            {
                all = new Lease[_leases.Count];
                _leases.Values.CopyTo(all, 0);
            }
        }

        // Renewals need the lock, so only references are copied under it. An expiry is read as one word.
        var leases = Array.ConvertAll(all, static lease => (lease.Expiry, lease.Id));
        leases.AsSpan().Sort();
        return Array.ConvertAll(leases, static lease => lease.Id);
    }

    /// <summary>
    /// Makes this lessor the primary: every lease restarts with its remaining or full TTL plus
    /// <paramref name="extend"/>. If very many would expire together, the later ones get more time, so that they can be
    /// revoked as they expire. During the extension, a renewal shortens no lease.
    /// </summary>
    public void Promote(TimeSpan extend)
    {
        lock (_lock)
        {
            var now = Now;
            _isPrimary = true;
            _extensionEnd = now + extend;
            foreach (var lease in _leases.Values)
            {
                Refresh(lease, now, extend);
                ScheduleCheckpoint(lease, now);
            }

            if (_leases.Count >= _options.RevokeRatePerSecond)
            {
                Spread(now, extend);
            }
        }
    }

    /// <summary>Stops counting time, and completes the waiting renewals.</summary>
    public void Demote()
    {
        lock (_lock)
        {
            _isPrimary = false;
            foreach (var lease in _leases.Values)
            {
                lease.Expiry = Lease.Never;
                lease.WakeAt = Lease.Never;
            }

            _expiries.Clear();
            _checkpoints.Clear();
            DecideAll(LeaseStatus.NotPrimary);
        }
    }

    /// <summary>
    /// For the leader's loop: adds up to <paramref name="max"/> expired leases, whose revocation the loop then
    /// proposes. Returns how many. A lease that still exists after the retry interval is returned again.
    /// </summary>
    public int TakeExpired(ICollection<LeaseId> expired, int max)
    {
        ArgumentNullException.ThrowIfNull(expired);
        var count = 0;
        lock (_lock)
        {
            var now = Now;
            while (count < max && _expiries.Count > 0 && _expiries.Peek().WakeAt <= now)
            {
                var lease = _expiries.Peek();
                Invariant.Check(lease.Expiry <= now);
                lease.WakeAt = now + _options.ExpiredRetryInterval;
                _expiries.Set(lease);
                expired.Add(lease.Id);
                count++;
            }
        }

        return count;
    }

    /// <summary>Makes <see cref="TakeExpired"/> return a lease again at once, if it is still expired.</summary>
    public void PutBackExpired(LeaseId id)
    {
        lock (_lock)
        {
            var now = Now;
            if (_isPrimary && _leases.TryGetValue(id, out var lease) && lease.Expiry <= now)
            {
                lease.WakeAt = now;
                _expiries.Set(lease);
            }
        }
    }

    /// <summary>
    /// For the leader's loop: adds up to <paramref name="max"/> checkpoints that are due and must be proposed. Returns
    /// how many. Their leases are not renewed until <see cref="EndCheckpoints"/> is called. It stops at a lease for
    /// which <paramref name="mustWait"/> is true, and the next call begins there.
    /// </summary>
    public int TakeCheckpoints(ICollection<LeaseCheckpoint> due, int max, Func<LeaseId, bool> mustWait)
    {
        ArgumentNullException.ThrowIfNull(due);
        ArgumentNullException.ThrowIfNull(mustWait);
        var count = 0;
        lock (_lock)
        {
            var now = Now;
            while (count < max && _checkpoints.TryPeek(out var id, out var time) && time <= now && !mustWait(id))
            {
                _checkpoints.Dequeue();
                if (!_leases.TryGetValue(id, out var lease) || lease.Expiry <= now)
                {
                    continue;
                }

                var left = (lease.Expiry - now).Ticks;
                var remaining = (left + TimeSpan.TicksPerSecond - 1) / TimeSpan.TicksPerSecond;
                if (remaining < lease.TtlSeconds)
                {
                    lease.CheckpointsPending++;
                    due.Add(new LeaseCheckpoint(id, remaining));
                    count++;
                }
            }
        }

        return count;
    }

    /// <summary>Called when the proposal of checkpoints has its result, whatever that is.</summary>
    public void EndCheckpoints(ReadOnlySpan<LeaseCheckpoint> taken)
    {
        lock (_lock)
        {
            foreach (var checkpoint in taken)
            {
                if (_leases.TryGetValue(checkpoint.Id, out var lease) && lease.CheckpointsPending > 0)
                {
                    lease.CheckpointsPending--;
                }
            }
        }
    }

    /// <summary>
    /// Delays leases so that in each second fewer expire than can be revoked (three quarters of the rate).
    /// </summary>
    private void Spread(TimeSpan now, TimeSpan extend)
    {
        var perSecond = Math.Max(1, 3 * _options.RevokeRatePerSecond / 4);
        var leases = ByExpiry();
        var window = leases[0].Expiry - now;
        var nextWindow = window + TimeSpan.FromSeconds(1);
        var expiring = 0;
        foreach (var lease in leases)
        {
            var remaining = lease.Expiry - now;
            if (remaining > nextWindow)
            {
                window = remaining;
                nextWindow = window + TimeSpan.FromSeconds(1);
                expiring = 1;
                continue;
            }

            expiring++;
            if (expiring > perSecond)
            {
                // A lease that is already some way into the window needs only the rest of the delay.
                var delay = TimeSpan.FromSeconds((double)expiring / perSecond) - (remaining - window);
                nextWindow = window + delay;
                Refresh(lease, now, delay + extend);
            }
        }
    }

    private Lease[] ByExpiry()
    {
        Lease[] leases = [.. _leases.Values];
        leases.AsSpan().Sort(static (left, right) =>
        {
            var order = left.Expiry.CompareTo(right.Expiry);
            return order != 0 ? order : left.Id.CompareTo(right.Id);
        });
        return leases;
    }

    private void Refresh(Lease lease, TimeSpan now, TimeSpan extend)
    {
        // A record or checkpoint written by another program may have more than a grant allows.
        lease.Expiry = now + extend + TimeSpan.FromSeconds(Math.Min(lease.RemainingSeconds, MaxTtlSeconds));
        lease.WakeAt = lease.Expiry;
        _expiries.Set(lease);
    }

    private void ScheduleCheckpoint(Lease lease, TimeSpan now)
    {
        if (_options.CheckpointsEnabled && lease.RemainingSeconds > _options.CheckpointInterval.TotalSeconds)
        {
            _checkpoints.Enqueue(lease.Id, now + _options.CheckpointInterval);
        }
    }

    private void DecideAll(LeaseStatus status)
    {
        foreach (var lease in _undecided.ToArray())
        {
            Decide(lease, status);
        }
    }

    private void Decide(Lease lease, LeaseStatus status)
    {
        if (lease.Decision is not null)
        {
            lease.Decision.TrySetResult(status);
            lease.Decision = null;
            _undecided.Remove(lease);
        }
    }
}
