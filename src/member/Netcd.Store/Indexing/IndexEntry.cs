using System.Runtime.InteropServices;
using Netcd.Base;

namespace Netcd.Store.Indexing;

/// <summary>The key index's entry for one key at one revision.</summary>
/// <param name="Modified">Revision of the newest put at or below the requested revision, which has the record.</param>
/// <param name="CreateRevision">Main revision of the put that began the key's generation.</param>
/// <param name="Version">Number of puts since creation, from 1.</param>
/// <param name="Checksum">CRC-32C of the record.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct IndexEntry(Revision Modified, long CreateRevision, long Version, uint Checksum = 0);
