using System.Runtime.InteropServices;

namespace Netcd.Store.Indexing;

/// <summary>The effect of a put on its key.</summary>
/// <param name="Current">The key after the put, as its record must state it.</param>
/// <param name="Previous">
/// The key before the put, including earlier changes of the same transaction; valid only if <paramref name="Existed"/>.
/// </param>
/// <param name="Existed">Whether the key was live before the put.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct PutOutcome(IndexEntry Current, IndexEntry Previous, bool Existed);
