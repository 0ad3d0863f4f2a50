namespace Netcd.Bbolt.Salvage;

/// <summary>The page at which the tree of all buckets begins.</summary>
/// <param name="Page">Its id.</param>
/// <param name="Note">The <see cref="BboltWriteTransaction.Note"/> of its commit; empty if that is not known.</param>
public sealed record FoundRoot(ulong Page, ReadOnlyMemory<byte> Note);
