using System.Runtime.InteropServices;

namespace Netcd.Offline.Backups;

/// <summary>The result of <c>snapshot status</c> for a database file.</summary>
/// <param name="Hash">CRC-32C over the names, keys and values of all buckets.</param>
/// <param name="Revision">The newest revision.</param>
/// <param name="TotalKeys">Number of records in all buckets, or of live keys, depending on the release.</param>
/// <param name="TotalSizeBytes">Logical size of the database.</param>
/// <param name="Version">The storage version; empty before etcd 3.6.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct BackupStatus(
    uint Hash, long Revision, long TotalKeys, long TotalSizeBytes, string Version = "");
