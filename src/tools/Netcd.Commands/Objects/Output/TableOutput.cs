using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Columns;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;

namespace Netcd.Commands.Objects.Output;

/// <summary>Prints a table for each resource, with an empty line between tables.</summary>
internal sealed class TableOutput(ProgramConsole console, TableOptions options) : ObjectOutput
{
    private const string NameHead = "NAME";

    private ApiResource? _resource;
    private ColumnLayout _layout = new(NameHead, (_, _) => []);
    private StreamedTable? _table;

    private bool HasNamespaces => options.HasNamespaces && _resource is { IsNamespaced: true };

    public override void Add(RegistryObject item)
    {
        if (item.Resource != _resource)
        {
            Begin(item.Resource);
        }

        var cells = Cells(item);
        var name = IndexOfName();
        if (name >= 0 && cells[name].Length == 0)
        {
            // The API server's own records have their name only in the key.
            cells[name] = item.Name;
        }

        if (options.HasTypes && name >= 0)
        {
            cells[name] = item.Resource.NameOf(cells[name]);
        }

        IEnumerable<string> shown = cells.Where((_, column) => IsShown(column));
        shown = HasNamespaces ? shown.Prepend(item.Namespace) : shown;
        var labels = item.Part["metadata"]["labels"];
        _table?.Add(options.HasLabels ? shown.Append(CellText.Labels(labels)) : shown);
    }

    public override void End() => _table?.End();

    private void Begin(ApiResource resource)
    {
        if (_table is not null)
        {
            _table.End();
            console.WriteLine();
        }

        _resource = resource;
        _layout = ColumnLayouts.Of(resource);
        var heads = _layout.Heads.Where((_, column) => IsShown(column));
        heads = HasNamespaces ? heads.Prepend("NAMESPACE") : heads;
        _table = new StreamedTable(
            console, [.. options.HasLabels ? heads.Append("LABELS") : heads], options.HasHeads);
    }

    private bool IsShown(int column) => options.IsWide || !_layout.IsWide[column];

    private int IndexOfName() => _layout.Heads.ToList().IndexOf(NameHead);

    private string[] Cells(RegistryObject item)
    {
        if (item.Content is not null)
        {
            return _layout.Cells(item.Part, options.Now);
        }

        // The name comes from the key, and the next column shows why the content cannot be read.
        var cells = new string[_layout.Heads.Count];
        Array.Fill(cells, "");
        var name = Math.Max(0, IndexOfName());
        name = IsShown(name) ? name : 0;
        cells[name] = item.Name;
        cells[name + 1] = item.Problem;
        return cells;
    }
}
