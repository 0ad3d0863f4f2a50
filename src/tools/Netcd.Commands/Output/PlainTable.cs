using System.Text;
using Netcd.Base;
using Netcd.CommandLine.Output;

namespace Netcd.Commands.Output;

/// <summary>
/// A table as kubectl prints it: titles in capitals, columns three spaces apart, no borders. Control characters in
/// cells are escaped.
/// </summary>
public static class PlainTable
{
    private const int Gap = 3;

    public static string Format(IReadOnlyList<string> titles, IEnumerable<IReadOnlyList<string>> rows)
    {
        List<string[]> lines = [[.. titles.Select(title => title.ToUpperInvariant())]];
        lines.AddRange(rows.Select(row => row.Select(VisibleText.Of).ToArray()));
        var widths = new int[titles.Count];
        foreach (var line in lines)
        {
            for (var column = 0; column < widths.Length; column++)
            {
                widths[column] = Math.Max(widths[column], TextWidth.Of(line[column]));
            }
        }

        var table = new StringBuilder();
        foreach (var line in lines)
        {
            for (var column = 0; column < widths.Length - 1; column++)
            {
                table.Append(line[column]).Append(' ', widths[column] - TextWidth.Of(line[column]) + Gap);
            }

            table.Append(line[^1]).Append('\n');
        }

        return table.ToString();
    }
}
