namespace Netcd.Offline.Dump;

/// <summary>Selects what a dump of a database prints, and how.</summary>
public sealed record DatabaseDumpOptions
{
    /// <summary>A database file or a data directory.</summary>
    public required string Path { get; init; }

    /// <summary>Names of the buckets to print; empty for all.</summary>
    public IReadOnlyList<string> Buckets { get; init; } = [];

    /// <summary>In bucket <c>key</c>, print only changes of this user key; null for all.</summary>
    public string? Key { get; init; }

    /// <summary>In bucket <c>key</c>, print only changes of user keys with this prefix; null for all.</summary>
    public string? Prefix { get; init; }

    /// <summary>First main revision to print.</summary>
    public long StartRevision { get; init; }

    /// <summary>Last main revision to print.</summary>
    public long EndRevision { get; init; } = long.MaxValue;

    /// <summary>Maximum number of records to print of each bucket; 0 for all.</summary>
    public long Limit { get; init; }

    /// <summary>Whether to omit values.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>Whether to print long values in full.</summary>
    public bool IsFull { get; init; }

    /// <summary>Whether to print one JSON object per line instead of text.</summary>
    public bool IsJson { get; init; }
}
