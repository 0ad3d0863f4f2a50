using Netcd.Base;

namespace Netcd.Offline.Dump;

/// <summary>Selects what a dump of a log prints, and how.</summary>
public sealed record WalDumpOptions
{
    /// <summary>A directory of segments, a data directory, or one segment.</summary>
    public required string Path { get; init; }

    /// <summary>Names of the record types to print (metadata, entry, state, crc, snapshot); empty for all.</summary>
    public IReadOnlyList<string> Types { get; init; } = [];

    /// <summary>
    /// Index of the first entry to print. If it is set, records that are not entries are omitted, unless
    /// <see cref="Types"/> includes them.
    /// </summary>
    public LogIndex StartIndex { get; init; }

    /// <summary>Index of the last entry to print.</summary>
    public LogIndex EndIndex { get; init; } = new(ulong.MaxValue);

    /// <summary>Print only entries of this term; zero for all.</summary>
    public Term Term { get; init; }

    /// <summary>Print only entries whose text contains this; null for all.</summary>
    public string? Contains { get; init; }

    /// <summary>Whether to print long values in full.</summary>
    public bool IsFull { get; init; }

    /// <summary>Whether to print one JSON object per line instead of text.</summary>
    public bool IsJson { get; init; }

    /// <summary>Names of all record types.</summary>
    public static IReadOnlyList<string> TypeNames { get; } = ["metadata", "entry", "state", "crc", "snapshot"];
}
