namespace Netcd.Bbolt.Salvage;

/// <summary>A key and a value whose lengths fit their page. Valid until the visitor returns.</summary>
public readonly ref struct FoundEntry
{
    public ReadOnlySpan<byte> Key { get; init; }

    /// <summary>For a bucket, its header.</summary>
    public ReadOnlySpan<byte> Value { get; init; }

    /// <summary>Where the value begins in the file. It has no meaning in an inline bucket.</summary>
    public long ValueOffset { get; init; }

    public bool IsBucket { get; init; }

    /// <summary>Whether the value reaches into a page of zeros, or into one with the header of another page.</summary>
    public bool HasOddPage { get; init; }
}
