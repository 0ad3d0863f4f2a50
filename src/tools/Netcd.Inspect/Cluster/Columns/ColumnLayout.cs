using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Cluster.Columns;

/// <summary>The columns that kubectl shows for a kind.</summary>
public sealed class ColumnLayout
{
    private const char WideMark = '+';

    private readonly Func<ObjectPart, DateTimeOffset, string[]> _cells;

    /// <param name="heads">The column headers, separated by |. A + marks columns that only wide tables have.</param>
    /// <param name="cells">Returns the cells of an object at a given time, including those of wide tables.</param>
    public ColumnLayout(string heads, Func<ObjectPart, DateTimeOffset, string[]> cells)
    {
        var all = heads.Split('|');
        Heads = [.. all.Select(head => head.TrimStart(WideMark))];
        IsWide = [.. all.Select(head => head[0] == WideMark)];
        _cells = cells;
    }

    public ColumnLayout(
        IReadOnlyList<string> heads, IReadOnlyList<bool> isWide, Func<ObjectPart, DateTimeOffset, string[]> cells)
    {
        Heads = heads;
        IsWide = isWide;
        _cells = cells;
    }

    public IReadOnlyList<string> Heads { get; }

    /// <summary>For each column, whether only wide tables have it.</summary>
    public IReadOnlyList<bool> IsWide { get; }

    public string[] Cells(ObjectPart content, DateTimeOffset now) => _cells(content, now);
}
