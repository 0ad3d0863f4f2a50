using System.Runtime.InteropServices;
using Netcd.Base;

namespace Netcd.Server.Loops.Peers;

/// <summary>What a member says about the database image that it sends for a repair.</summary>
/// <param name="Index">The last entry whose effects the image has.</param>
/// <param name="Revision">The store's revision in it.</param>
/// <param name="CompactRevision">Its last compaction; -1 if there was none.</param>
/// <param name="Bytes">Its length.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct DatabaseOffer(LogIndex Index, long Revision, long CompactRevision, long Bytes);
