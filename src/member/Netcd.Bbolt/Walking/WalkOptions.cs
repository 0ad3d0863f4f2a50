namespace Netcd.Bbolt.Walking;

/// <summary>What a <see cref="PageWalk"/> reads and checks.</summary>
public sealed record WalkOptions
{
    /// <summary>The name of the top-level bucket whose entries go to <see cref="Visitor"/>.</summary>
    public byte[] Bucket { get; init; } = [];

    public IEntryVisitor? Visitor { get; init; }

    /// <summary>If not empty, the walk covers only the entries of <see cref="Bucket"/> from this key on.</summary>
    public byte[] From { get; init; } = [];

    /// <summary>Also checks that the keys of all buckets are in order, and agree with those of the branches.</summary>
    public bool ChecksKeys { get; init; }

    /// <summary>Pages of this very file. The visitor gets short values from them. For a walk from the start.</summary>
    public PageExtract? Extract { get; init; }

    /// <summary>How far the disk may read ahead. Other users of the disk wait behind these bytes.</summary>
    public int ReadAheadBytes { get; init; } = 16 << 20;

    /// <summary>
    /// The disk reads about twice the size of the walk's pages at most, and this many bytes more. Null is the size of
    /// the file: large reads are the quickest way to fill the cache.
    /// </summary>
    public long? ExtraBytesMax { get; init; }

    /// <inheritdoc cref="BboltOptions.ReleasesPages"/>
    public bool ReleasesPages { get; init; }
}
