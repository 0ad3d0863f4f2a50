using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;

namespace Netcd.Commands.Objects.Output;

/// <summary>
/// Prints rows with a command's own columns as a table, as one JSON object per line, or as YAML documents.
/// </summary>
internal sealed class RowOutput
{
    /// <summary>How the names of columns with sizes end. Tables show them in the largest fitting unit.</summary>
    public const string Bytes = "bytes";

    private readonly ProgramConsole _console;
    private readonly ObjectFormat _format;
    private readonly string[] _columns;
    private readonly StreamedTable _table;
    private bool _hasDocument;

    public RowOutput(Invocation invocation, params string[] columns)
    {
        _console = invocation.Console;
        _format = ObjectFormats.Read(invocation, ObjectFormat.Table, ObjectFormat.Yaml, ObjectFormat.Json);
        _columns = columns;
        _table = new StreamedTable(_console, [.. columns.Select(Head)]);
    }

    public bool IsTable => _format == ObjectFormat.Table;

    public static void AddFormatTo(Command command) => ObjectFormats.AddTo(command.Flags, "table, yaml or json");

    /// <param name="cells">A text, a number, a list of texts, or counts by name for each column.</param>
    public void Add(params JsonNode?[] cells)
    {
        if (IsTable)
        {
            _table.Add(cells.Select((cell, column) => Text(cell, _columns[column])));
            return;
        }

        if (_format == ObjectFormat.Json)
        {
            _console.WriteJson(Json(cells) + "\n");
            return;
        }

        _console.Write(_hasDocument ? "---\n" : "");
        _hasDocument = true;
        var row = cells.Select((cell, column) => KeyValuePair.Create(_columns[column], cell));
        _console.WriteYaml(new JsonObject(row));
    }

    public void End()
    {
        if (IsTable)
        {
            _table.End();
        }
    }

    // "oldBytes" becomes OLD-BYTES.
    private static string Head(string column) =>
        string.Concat(column.Select(letter => char.IsUpper(letter) ? $"-{letter}" : $"{letter}")).ToUpperInvariant();

    private string Json(JsonNode?[] cells)
    {
        var row = new GoJsonWriter().BeginObject();
        foreach (var (column, cell) in cells.Index())
        {
            row.Name(_columns[column]);
            if (cell is JsonArray items)
            {
                row.BeginArray();
                foreach (var item in items)
                {
                    row.String($"{item}");
                }

                row.EndArray();
            }
            else if (cell is JsonObject counts)
            {
                row.Raw(counts.ToJsonString());
            }
            else if (cell?.GetValueKind() == JsonValueKind.Number)
            {
                row.Number((long)cell);
            }
            else
            {
                row.String($"{cell}");
            }
        }

        return row.EndObject().ToString();
    }

    private static string Text(JsonNode? cell, string column) => cell switch
    {
        JsonArray items => string.Join(", ", items.Select(item => $"{item}")),
        JsonObject counts => string.Join(", ", counts.Select(count => $"{count.Key} ({count.Value})")),
        JsonValue when column.EndsWith(Bytes, StringComparison.OrdinalIgnoreCase)
            && cell.GetValueKind() == JsonValueKind.Number =>
            HumanBytes.Format((ulong)(long)cell),
        _ => $"{cell}",
    };
}
