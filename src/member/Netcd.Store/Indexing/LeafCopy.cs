namespace Netcd.Store.Indexing;

/// <summary>A reader's private copy of a leaf.</summary>
internal sealed class LeafCopy
{
    public readonly byte[] Bytes = new byte[KeyPage.SizeBytes];

    /// <summary>
    /// Structure version of the tree when the leaf was copied. While it is unchanged, the leaf's neighbour is the same
    /// page.
    /// </summary>
    public int StructureVersion { get; set; }

    public KeyPage Page => new(Bytes);
}
