namespace Netcd.Live;

/// <summary>A write that happens only if its key has not changed since somebody has seen it.</summary>
/// <param name="Key">The key.</param>
/// <param name="SeenRevision">The revision of its last change; 0 if it must not exist.</param>
public sealed record GuardedWrite(ReadOnlyMemory<byte> Key, long SeenRevision)
{
    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>The lease that it gets, or 0 for none; null if it keeps its lease.</summary>
    public long? Lease { get; init; }

    /// <summary>Whether it creates an object of Kubernetes.</summary>
    public bool CreatesObject { get; init; }

    public bool IsDeletion { get; init; }
}
