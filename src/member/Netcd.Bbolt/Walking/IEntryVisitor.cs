namespace Netcd.Bbolt.Walking;

/// <summary>Receives the entries of a bucket from a <see cref="PageWalk"/>, in the order of the tree.</summary>
public interface IEntryVisitor
{
    /// <summary>The spans are valid until this returns.</summary>
    void Visit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);
}
