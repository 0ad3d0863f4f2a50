namespace Netcd.Inspect.Keys;

/// <summary>What a <see cref="FolderListing"/> is to contain.</summary>
/// <param name="Prefix">The folder.</param>
/// <param name="From">The <see cref="FolderListing.Next"/> of the listing before; empty for the first one.</param>
/// <param name="Revision">The revision; 0 means the latest.</param>
public sealed record FolderRequest(ReadOnlyMemory<byte> Prefix, ReadOnlyMemory<byte> From, long Revision)
{
    /// <summary>The keys of one read. The listing ends with the read that gives it this many entries.</summary>
    public int Keys { get; init; } = 500;

    /// <summary>The one of an earlier listing's hints that has this prefix and start; null if there is none.</summary>
    public FolderHint? Hint { get; init; }

    /// <summary>Ends the listing after the current read if it returns true.</summary>
    public Func<bool> IsLate { get; init; } = static () => false;
}
