using System.Text;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Schema;

namespace Netcd.Offline.Backups;

/// <summary>The versions in a database file. A missing one is empty.</summary>
/// <param name="Storage">The version of the schema, which etcd writes since 3.6.</param>
/// <param name="Cluster">The cluster version.</param>
internal sealed record StoredVersions(string Storage, string Cluster)
{
    /// <summary>The higher of the two versions: the release that a member must have to start on the file.</summary>
    internal string Needed => ServerVersion.IsLower(Storage, Cluster) ? Cluster : Storage;

    internal static StoredVersions Read(BboltDatabase database)
    {
        using var transaction = database.BeginRead();
        return new StoredVersions(
            Text(transaction, BucketId.Meta, MetaBucket.StorageVersionKey),
            Text(transaction, BucketId.Cluster, "clusterVersion"u8));
    }

    private static string Text(BboltReadTransaction transaction, BucketId id, ReadOnlySpan<byte> key) =>
        transaction.TryGetBucket(Buckets.NameOf(id), out var bucket) && bucket.TryGet(key, out var value)
            ? Encoding.UTF8.GetString(value)
            : string.Empty;
}
