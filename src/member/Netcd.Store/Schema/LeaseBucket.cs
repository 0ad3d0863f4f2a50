using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Store.Leases;
using Netcd.Store.Storage;

namespace Netcd.Store.Schema;

/// <summary>Bucket <c>lease</c>: lease id (8 bytes, big-endian) to leasepb.Lease.</summary>
public sealed class LeaseBucket(Backend backend) : ILeaseStore
{
    /// <summary>The backend with the leases. The applier replaces it when a snapshot brings another one.</summary>
    public Backend Backend { get; set; } = backend;

    /// <inheritdoc/>
    public void PutLease(LeaseId id, ReadOnlySpan<byte> record)
    {
        Span<byte> key = stackalloc byte[8];
        BinaryPrimitives.WriteInt64BigEndian(key, id.Value);
        using var section = Backend.EnterWrite();
        Backend.Put(BucketId.Lease, key, record.ToArray());
    }

    /// <inheritdoc/>
    public void DeleteLease(LeaseId id)
    {
        Span<byte> key = stackalloc byte[8];
        BinaryPrimitives.WriteInt64BigEndian(key, id.Value);
        using var section = Backend.EnterWrite();
        Backend.Delete(BucketId.Lease, key);
    }

    /// <summary>
    /// Replaces the lessor's leases with the stored ones, before the store restores the keys attached to them.
    /// </summary>
    /// <exception cref="CorruptionException">A record is not a lease.</exception>
    public void RestoreInto(Lessor lessor) =>
        lessor.Restore(Backend.Scan(BucketId.Lease).Select(static record => record.Value));
}
