using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.States;

/// <summary>Reads the two tables of docs/reference/states.md.</summary>
internal static class StateTable
{
    private static readonly string[][] Rows =
    [
        .. File.ReadLines(Path.Combine(Fixtures.RepositoryRoot, "docs", "reference", "states.md"))
            .Where(static line => line.StartsWith("| ", StringComparison.Ordinal) && !line.StartsWith("| ---", StringComparison.Ordinal))
            .Select(static line => line.Split('|')[1..^1].Select(static cell => cell.Trim().Trim('`')).ToArray()),
    ];

    private static readonly string[][] Seen = [.. Rows.Where(static row => row.Length > 3)];

    public static IEnumerable<string> StatesOf(ServerKind kind) =>
        Seen.Skip(1).Where(row => kind == ServerKind.Netcd || row[^1] != "none").Select(static row => row[0]);

    public static string LineOf(string state) => Rows.Single(row => row.Length == 3 && row[0] == state)[2];

    /// <summary>The cells of a state by their columns.</summary>
    public static SortedDictionary<string, string> CellsOf(string state, ServerKind kind)
    {
        var row = Seen.Single(one => one[0] == state);
        var cells = new SortedDictionary<string, string>(Seen[0][1..^1].Zip(row[1..^1]).ToDictionary(), StringComparer.Ordinal);
        if (kind == ServerKind.Go && row[^1] != "same")
        {
            var difference = row[^1].Split(": ");
            Assert.Contains(difference[0], cells.Keys);
            cells[difference[0]] = difference[1];
        }

        return cells;
    }
}
