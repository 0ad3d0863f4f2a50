namespace Netcd.Backup.Format;

/// <summary>A lease with the time to live that it was granted.</summary>
public readonly record struct GrantedLease(long Id, long TtlSeconds);
