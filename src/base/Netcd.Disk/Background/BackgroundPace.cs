namespace Netcd.Disk.Background;

/// <summary>
/// Slows one long job down while the log's syncs take longer than before the job. Without syncs, the job never rests.
/// <see cref="DiskPolicy"/> has the rule and its limits. Used by one thread at a time.
/// </summary>
/// <remarks>
/// The disk may have become slower for another reason, and then resting helps nobody. So a job that keeps resting
/// sometimes stands still for a trial. What the syncs take in the quicker of the last two counts as usual, because one
/// trial may meet a stall of the machine.
/// </remarks>
public sealed class BackgroundPace
{
    // A timer may be this late. The job may make up for that.
    private static readonly TimeSpan TimerSlack = TimeSpan.FromMilliseconds(4);

    private readonly LogSyncs _syncs;
    private readonly long _began;
    private readonly TimeSpan _usualBefore;
    private TimeSpan _usual;

    // The syncs at the beginning of the trial that is in progress.
    private SyncTimes? _trial;
    private TimeSpan _restedSinceTrial;
    private TimeSpan _syncOfLastTrial;

    // Counted from the job's beginning: when it may go on, and when its last trial began.
    private TimeSpan _due;
    private TimeSpan _tried;

    // When it last asked, unless it then had to rest. A late timer is not its work.
    private TimeSpan? _worksSince;

    public BackgroundPace(LogSyncs syncs)
    {
        (_syncs, _began) = (syncs, syncs.Time.GetTimestamp());
        _usual = _usualBefore = _syncOfLastTrial = syncs.Read(_began).Usual;
    }

    /// <summary>Counts bytes that the job has moved, and returns how long it must rest now.</summary>
    public TimeSpan After(long bytes)
    {
        var timestamp = _syncs.Time.GetTimestamp();
        var (now, seen) = (_syncs.Time.GetElapsedTime(_began, timestamp), _syncs.Read(timestamp));
        if (_trial is { } before && now >= _due)
        {
            EndTrial(before, seen);
        }

        var recent = seen.IsInUse ? Longer(seen.Recent, seen.Running) : TimeSpan.Zero;
        var work = now - (_worksSince ?? now);
        _due = Longer(_due + DiskPolicy.TimeFor(bytes, work, recent, _usual), now - TimerSlack);

        // A job that asks again during a rest has no new bytes.
        _restedSinceTrial += bytes > 0 ? Longer(_due - now, TimeSpan.Zero) : TimeSpan.Zero;

        // The other reason may have passed, and the job itself may now keep the syncs slow.
        var isExcused = _usual > 2 * _usualBefore && recent > 2 * _usualBefore;
        if (_restedSinceTrial >= DiskPolicy.TrialInterval
            || (isExcused && _trial is null && now - _tried >= 2 * DiskPolicy.TrialInterval))
        {
            (_trial, _tried, _restedSinceTrial) = (seen, now, TimeSpan.Zero);
            _due = Longer(_due, now + DiskPolicy.TrialRest);
        }

        _worksSince = _due <= now ? now : null;
        if (_due <= now)
        {
            return TimeSpan.Zero;
        }

        _syncs.CountRest();

        // Timers drop parts of a millisecond.
        return TimeSpan.FromMilliseconds(Math.Ceiling((_due - now).TotalMilliseconds));
    }

    private void EndTrial(SyncTimes before, SyncTimes after)
    {
        var ended = after.Count - before.Count;
        var sync = ended > 0 ? (after.Total - before.Total) / ended : Longer(_usual, after.Running);
        (_usual, _syncOfLastTrial, _trial) = (sync < _syncOfLastTrial ? sync : _syncOfLastTrial, sync, null);

        // Do not wait long for the second opinion.
        _restedSinceTrial = sync > 2 * _usual ? 0.75 * DiskPolicy.TrialInterval : TimeSpan.Zero;
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
