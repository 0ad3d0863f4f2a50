namespace Netcd.Live;

/// <summary>A write that happens only if its key has not changed since somebody has seen it.</summary>
/// <param name="Key">The key. If it exists, it keeps its lease unless the write has one.</param>
/// <param name="SeenRevision">The revision of its last change; 0 if it must not exist.</param>
public sealed record GuardedWrite(ReadOnlyMemory<byte> Key, long SeenRevision)
{
    public ReadOnlyMemory<byte> Value { get; init; }

    public long Lease { get; init; }

    public bool IsDeletion { get; init; }
}
