namespace Netcd.Bbolt.Writing;

/// <summary>How a commit waits for the disk.</summary>
internal enum Durability
{
    /// <summary>A sync before the meta is written, and one after it.</summary>
    Atomic,

    /// <summary>Only the second.</summary>
    Synced,

    /// <summary>None.</summary>
    Paced,
}
