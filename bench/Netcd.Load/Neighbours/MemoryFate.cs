namespace Netcd.Load.Neighbours;

/// <summary>What became of the memory that a greedy client made the server take.</summary>
internal enum MemoryFate
{
    /// <summary>It was read once, without waiting.</summary>
    Unjudged,

    /// <summary>It went back to the system.</summary>
    Returned,

    /// <summary>The server kept it, but the same act again added less than half as much.</summary>
    Reused,

    /// <summary>Each repetition added at least half as much, and it stayed.</summary>
    Grows,
}
