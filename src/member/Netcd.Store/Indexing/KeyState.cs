using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Netcd.Store.Indexing;

/// <summary>The newest revision of a key as stored in its leaf, with a link to the older ones.</summary>
/// <param name="Main">Main revision of the last change.</param>
/// <param name="CreateRevision">Main revision of the generation's first put; 0 for a tombstone.</param>
/// <param name="Version">Number of puts in this generation; 0 for a tombstone.</param>
/// <param name="Older">Position of the previous revision in the <see cref="OldRevisions"/>; 0 if there is none.</param>
/// <param name="Sub">Sub revision of the last change.</param>
/// <param name="IsTombstone">Whether the last change was a deletion.</param>
/// <param name="Checksum">CRC-32C of the record of a put; 0 for a tombstone.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct KeyState(
    long Main,
    long CreateRevision,
    long Version,
    long Older,
    int Sub,
    bool IsTombstone,
    uint Checksum)
{
    public IndexEntry Entry
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => new(new Base.Revision(Main, Sub), CreateRevision, Version, Checksum);
    }
}
