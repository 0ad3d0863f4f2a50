namespace Netcd.Simulation.Model;

/// <summary>A lease from the entry that grants it to the one that revokes it.</summary>
internal sealed class ModelLease(long id, long ttlSeconds, int grantedAt)
{
    public long Id => id;

    public long TtlSeconds => ttlSeconds;

    public int RevokedAt { get; set; } = int.MaxValue;

    /// <summary>Whether it exists after any of the entries from one index to another.</summary>
    public bool ExistsWithin(int first, int last) => grantedAt <= last && first < RevokedAt;
}
