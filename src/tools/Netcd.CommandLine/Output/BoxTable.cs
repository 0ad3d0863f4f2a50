using System.Text;

namespace Netcd.CommandLine.Output;

/// <summary>
/// Formats a table with borders like etcdctl: titles in capitals and centered, cells aligned to the right.
/// </summary>
public static class BoxTable
{
    public static string Format(
        IReadOnlyList<string> titles, IReadOnlyList<IReadOnlyList<string>> rows, TableStyle style = TableStyle.Box)
    {
        var isBox = style == TableStyle.Box;
        var widths = titles.Select(TextWidth.Of).ToArray();
        rows = isBox ? rows : Wrapped(rows, widths);
        foreach (var row in rows)
        {
            for (var column = 0; column < widths.Length; column++)
            {
                widths[column] = Math.Max(widths[column], TextWidth.Of(row[column]));
            }
        }

        var table = new StringBuilder();
        var bar = isBox ? '│' : '|';
        AppendLine(table, widths, isBox ? "┌─┬┐" : "+-++");
        AppendRow(table, widths, titles, bar, (cell, width) => Middle(cell.ToUpperInvariant(), width));
        if (rows.Count > 0 || !isBox)
        {
            AppendLine(table, widths, isBox ? "├─┼┤" : "+-++");
        }

        foreach (var row in rows)
        {
            AppendRow(table, widths, row, bar, (cell, width) => new string(' ', width - TextWidth.Of(cell)) + cell);
        }

        AppendLine(table, widths, isBox ? "└─┴┘" : "+-++");
        return table.ToString();
    }

    // Turns each row into as many rows as its longest cell has lines. A column with a wrapped cell has the full width.
    private static List<IReadOnlyList<string>> Wrapped(IReadOnlyList<IReadOnlyList<string>> rows, int[] widths)
    {
        var wrapped = new List<IReadOnlyList<string>>();
        foreach (var row in rows)
        {
            var cells = row.Select(CellWrapping.Lines).ToArray();
            for (var column = 0; column < widths.Length; column++)
            {
                widths[column] = Math.Max(widths[column], Math.Min(CellWrapping.Width, TextWidth.Of(row[column])));
            }

            for (var line = 0; line < cells.Max(lines => lines.Count); line++)
            {
                wrapped.Add(Array.ConvertAll(cells, lines => line < lines.Count ? lines[line] : ""));
            }
        }

        return wrapped;
    }

    // The characters are the left end, the line, the crossing and the right end.
    private static void AppendLine(StringBuilder table, int[] widths, string characters)
    {
        for (var column = 0; column < widths.Length; column++)
        {
            table.Append(characters[column == 0 ? 0 : 2]).Append(characters[1], widths[column] + 2);
        }

        table.Append(characters[3]).Append('\n');
    }

    private static void AppendRow(
        StringBuilder table, int[] widths, IReadOnlyList<string> cells, char bar, Func<string, int, string> place)
    {
        for (var column = 0; column < widths.Length; column++)
        {
            table.Append(bar).Append(' ').Append(place(cells[column], widths[column])).Append(' ');
        }

        table.Append(bar).Append('\n');
    }

    private static string Middle(string cell, int width)
    {
        var free = width - TextWidth.Of(cell);
        return new string(' ', free / 2) + cell + new string(' ', free - (free / 2));
    }
}
