namespace Netcd.Inspect.Reading;

/// <summary>The kinds of files that a store has.</summary>
public enum RawFileRole
{
    /// <summary>A snapshot, or a member's database.</summary>
    Database,

    /// <summary>A segment of a member's log.</summary>
    Log,

    /// <summary>Another file of a member, such as the rest of an interrupted defragmentation.</summary>
    Leftover,

    /// <summary>A full snapshot or a segment of a continuous backup.</summary>
    Backup,
}
