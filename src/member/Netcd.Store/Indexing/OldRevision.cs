using System.Runtime.InteropServices;

namespace Netcd.Store.Indexing;

/// <summary>A revision of a key that a later one has superseded. It never changes after it is written.</summary>
[StructLayout(LayoutKind.Auto)]
internal struct OldRevision
{
    /// <summary>The version stored for a tombstone.</summary>
    public const long Tombstone = -1;

    public long Main;
    public long CreateRevision;

    /// <summary>Version at this revision, or <see cref="Tombstone"/>.</summary>
    public long Version;

    /// <summary>
    /// Main revision of the change that superseded this one. A compaction at or above it drops this entry.
    /// </summary>
    public long SupersededBy;

    /// <summary>Position of the same key's previous revision; 0 if there is none.</summary>
    public long Older;

    /// <summary>
    /// How many positions back an earlier revision of the same key is, chosen so that a search takes O(log n) steps; 0
    /// if there is none, or it is too far.
    /// </summary>
    public uint JumpBack;

    public uint Checksum;

    public int Sub;

    /// <summary>Number of earlier entries of the key, modulo 2^32.</summary>
    public uint Depth;

    public readonly bool IsTombstone => Version == Tombstone;

    /// <summary>The state that the key had until this was superseded.</summary>
    public readonly KeyState State =>
        new(Main, CreateRevision, IsTombstone ? 0 : Version, Older, Sub, IsTombstone, Checksum);

    /// <summary>Returns the position that this entry jumps to, given its own; 0 for none.</summary>
    public readonly long JumpFrom(long position) => JumpBack == 0 ? 0 : position - JumpBack;
}
