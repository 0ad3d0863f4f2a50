using Netcd.Base;
using Netcd.Store.Schema;

namespace Netcd.Offline.Salvaging.Remains;

/// <summary>A record whose key is right, and whose value is or may be damaged.</summary>
/// <param name="Key">The client's key.</param>
/// <param name="Version">Its revisions and version.</param>
/// <param name="Lease">Its lease.</param>
/// <param name="Checksum">The checksum that the record should have; null if it only looks damaged.</param>
internal sealed record SuspectRecord(byte[] Key, KeyVersion Version, LeaseId Lease, uint? Checksum);
