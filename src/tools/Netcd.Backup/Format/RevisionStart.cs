namespace Netcd.Backup.Format;

/// <summary>A revision and its time. etcd keeps no times, so these are from the clock of the backup.</summary>
/// <param name="Revision">The revision.</param>
/// <param name="Time">When its changes arrived.</param>
/// <param name="NotBefore">The last time at which the cluster was known not to have it.</param>
public readonly record struct RevisionStart(long Revision, DateTimeOffset Time, DateTimeOffset NotBefore)
{
    // The backup asks the cluster for its revision every second.
    internal static readonly TimeSpan UsualWindow = TimeSpan.FromSeconds(3);

    /// <summary>Whether the changes arrived late, so that their time is known only roughly.</summary>
    public bool IsLate => Time - NotBefore > UsualWindow;
}
