using System.Runtime.InteropServices;

namespace Netcd.Store.Mvcc;

/// <summary>
/// Hash of the key space at a revision, comparable between members that have the same compact revision.
/// </summary>
/// <param name="Hash">CRC-32C as defined by upstream's hash.go.</param>
/// <param name="CompactRevision">Compact revision for which the hash holds; -1 if there was no compaction.</param>
/// <param name="Revision">Revision that was hashed.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct KeyValueHash(uint Hash, long CompactRevision, long Revision);
