using System.Runtime.InteropServices;

namespace Netcd.Bbolt.Walking;

/// <summary>A page that a walk has yet to read, with the keys that its ancestors have for it.</summary>
/// <param name="Id">Not checked yet.</param>
/// <param name="Own">Its key in its parent. No key in it is lower.</param>
/// <param name="Lowest">The same of the highest ancestor that begins with it. The keys before it are lower.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct WaitingPage(ulong Id, WaitingPage.KeyPlace Own, WaitingPage.KeyPlace Lowest)
{
    /// <summary>The bytes that the walk had asked the disk for when it came to this page.</summary>
    public long RequestedBytes { get; init; }

    /// <summary>A key in the file; of no bytes for a root.</summary>
    [StructLayout(LayoutKind.Auto)]
    internal readonly record struct KeyPlace(long Location, int Bytes);
}
