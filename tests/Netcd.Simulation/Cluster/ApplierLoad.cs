namespace Netcd.Simulation.Cluster;

/// <summary>Remembers the last second or more in which a member applied entries without a break, and never caught up.</summary>
internal sealed class ApplierLoad
{
    // Longer than any wait of a healthy process.
    private static readonly TimeSpan Break = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private (TimeSpan From, TimeSpan Until) _overload;
    private TimeSpan _busyFrom;
    private TimeSpan _appliedAt;
    private bool _isBehind;

    public void NoteEntry(TimeSpan now, bool isBehind)
    {
        if (!_isBehind || now - _appliedAt > Break)
        {
            _busyFrom = now;
        }

        (_appliedAt, _isBehind) = (now, isBehind);
        if (now - _busyFrom >= Second - (2 * Break))
        {
            _overload = (_busyFrom, now);
        }
    }

    /// <summary>Whether the applier was that busy during the second after a time.</summary>
    public bool FillsSecondAfter(TimeSpan start) => _overload.From <= start + Break && _overload.Until >= start + Second - Break;
}
