namespace Netcd.Inspect.Reading;

/// <summary>A file of an <see cref="IRawStore"/>.</summary>
/// <param name="Role">What the file is.</param>
/// <param name="Name">The name to show in errors.</param>
/// <param name="OpenAsync">Returns the contents, which the caller closes.</param>
public sealed record RawFile(RawFileRole Role, string Name, Func<Task<Stream>> OpenAsync);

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
