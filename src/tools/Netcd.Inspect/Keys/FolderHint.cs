using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>What one listing of a large store has found out for another, which saves the server long counts.</summary>
/// <param name="Prefix">The folder of the other listing.</param>
/// <param name="From">Where the other listing starts.</param>
public sealed record FolderHint(ReadOnlyMemory<byte> Prefix, ReadOnlyMemory<byte> From)
{
    /// <summary>The answer to its first read. The listing then shows the revision of that answer.</summary>
    internal CountedKeys? Page { get; init; }

    /// <summary>How far its first read is to reach.</summary>
    internal KeyStep? Step { get; init; }

    /// <summary>Whether the hint contains keys, and so becomes outdated.</summary>
    public bool HasKeys => Page is not null;
}
