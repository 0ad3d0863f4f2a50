namespace Netcd.Commands.Objects.Output;

/// <summary>Options for a table of objects, in addition to the kind's own columns.</summary>
/// <param name="IsWide">Whether the table has the columns of wide tables.</param>
/// <param name="HasNamespaces">Whether the namespace is the first column, for objects that have one.</param>
/// <param name="HasLabels">Whether the labels are the last column.</param>
/// <param name="HasHeads">Whether the table has column headers.</param>
/// <param name="HasTypes">Whether names include their type, because the list contains several types.</param>
/// <param name="Now">The time for ages.</param>
internal sealed record TableOptions(
    bool IsWide, bool HasNamespaces, bool HasLabels, bool HasHeads, bool HasTypes, DateTimeOffset Now);
