using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using static Netcd.Inspect.Cluster.Columns.ColumnLayouts;

namespace Netcd.Inspect.Cluster.Columns;

/// <summary>The columns of custom resources, from their definitions.</summary>
internal static class CustomColumns
{
    public static ColumnLayout Of(ApiResource resource)
    {
        if (resource.Columns is not { Count: > 0 } columns)
        {
            return new("NAME|AGE", (item, now) => [Name(item), AgeOf(item, now)]);
        }

        return new(
            ["NAME", .. columns.Select(column => column.Head.ToUpperInvariant())],
            [false, .. columns.Select(column => column.IsWide)],
            (item, now) => [Name(item), .. columns.Select(column => Cell(item, column, now))]);
    }

    private static string Cell(ObjectPart item, CustomColumn column, DateTimeOffset now)
    {
        var value = JsonPath.Find(item, column.Path);
        if (!value.Exists)
        {
            return "";
        }

        return column.Type == "date"
            ? Age.Since(value, now)
            : value.Node is JsonValue ? value.Text : value.Node?.ToJsonString() ?? "";
    }
}
