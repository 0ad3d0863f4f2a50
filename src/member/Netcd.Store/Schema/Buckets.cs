using Netcd.Base;

namespace Netcd.Store.Schema;

/// <summary>Names of the buckets in the file (upstream: server/storage/schema/bucket.go).</summary>
public static class Buckets
{
    /// <summary>Number of buckets; their ids start at 0.</summary>
    public const int Count = 10;

    private static readonly byte[][] Names =
    [
        "alarm"u8.ToArray(),
        "auth"u8.ToArray(),
        "authRoles"u8.ToArray(),
        "authUsers"u8.ToArray(),
        "cluster"u8.ToArray(),
        "key"u8.ToArray(),
        "lease"u8.ToArray(),
        "members"u8.ToArray(),
        "members_removed"u8.ToArray(),
        "meta"u8.ToArray(),
    ];

    /// <summary>Returns null for a bucket that etcd does not have.</summary>
    internal static BucketId? IdOf(byte[] name) =>
        Array.FindIndex(Names, known => known.AsSpan().SequenceEqual(name)) is >= 0 and var id ? (BucketId)id : null;

    public static ReadOnlySpan<byte> NameOf(BucketId bucket)
    {
        Invariant.Check((uint)bucket < Count);
        return Names[(int)bucket];
    }
}
