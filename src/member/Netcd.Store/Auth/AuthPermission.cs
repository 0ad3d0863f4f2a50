namespace Netcd.Store.Auth;

/// <summary>authpb.Permission: what a role may do with a range of keys.</summary>
/// <param name="Type">Read, write or both.</param>
/// <param name="Key">The first key. It is never empty in new permissions, but may be in old data.</param>
/// <param name="RangeEnd">
/// Empty for the key alone, one zero byte for all keys from it on, otherwise the first key after the range.
/// </param>
public sealed record AuthPermission(PermissionType Type, byte[] Key, byte[] RangeEnd)
{
    /// <summary>
    /// Whether a range may be granted: it needs a key, and an end after it. Upstream: isValidPermissionRange of
    /// server/auth/range_perm_cache.go.
    /// </summary>
    public static bool IsValidRange(ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd) =>
        !key.IsEmpty && (rangeEnd.IsEmpty || rangeEnd is [0] || key.SequenceCompareTo(rangeEnd) < 0);

    public bool HasRange(ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd) =>
        key.SequenceEqual(Key) && rangeEnd.SequenceEqual(RangeEnd);
}

/// <summary>authpb.Permission.Type. A value outside of the enum is kept, but grants nothing.</summary>
public enum PermissionType
{
    Read = 0,
    Write = 1,
    ReadWrite = 2,
}
