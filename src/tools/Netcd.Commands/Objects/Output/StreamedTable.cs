using System.Text;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;

namespace Netcd.Commands.Objects.Output;

/// <summary>
/// A table in kubectl's format that is printed while rows are added. The first rows determine the column widths. A
/// wider cell after them widens its column from there on.
/// </summary>
internal sealed class StreamedTable(ProgramConsole console, IReadOnlyList<string> heads, bool hasHeads = true)
{
    /// <summary>Number of rows that are held back to determine the column widths.</summary>
    internal const int HeldRowsMax = 1000;

    private const int Gap = 3;
    private const int WidthMin = 3;

    private readonly int[] _widths =
        [.. heads.Select(head => hasHeads ? Math.Max(WidthMin, TextWidth.Of(OneLine(head))) : WidthMin)];
    private List<string[]>? _held = hasHeads ? [[.. heads.Select(OneLine)]] : [];

    public void Add(IEnumerable<string> cells)
    {
        var row = cells.Select(OneLine).ToArray();
        for (var column = 0; column < row.Length; column++)
        {
            _widths[column] = Math.Max(_widths[column], TextWidth.Of(row[column]));
        }

        if (_held is null)
        {
            Print(row);
            return;
        }

        _held.Add(row);
        if (_held.Count > HeldRowsMax)
        {
            End();
        }
    }

    /// <summary>Prints the rows that are still held back.</summary>
    public void End()
    {
        foreach (var row in _held ?? [])
        {
            Print(row);
        }

        _held = null;
    }

    // kubectl shows only the first line of a text with several lines.
    private static string OneLine(string text)
    {
        var end = text.AsSpan().IndexOfAny('\n', '\r', '\f');
        return VisibleText.Of(end < 0 ? text : text[..end] + "...");
    }

    private void Print(string[] row)
    {
        var line = new StringBuilder();
        for (var column = 0; column < row.Length; column++)
        {
            line.Append(row[column]);
            if (column < row.Length - 1)
            {
                line.Append(' ', _widths[column] - TextWidth.Of(row[column]) + Gap);
            }
        }

        console.WriteLine(line.ToString());
    }
}
