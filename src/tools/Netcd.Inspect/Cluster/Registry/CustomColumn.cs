namespace Netcd.Inspect.Cluster.Registry;

/// <summary>A column that a custom resource definition adds to tables.</summary>
/// <param name="Head">The column header in the definition.</param>
/// <param name="Type">The type; dates are shown as ages.</param>
/// <param name="Path">The JSON path of the value in the object.</param>
/// <param name="IsWide">Whether only wide tables have the column.</param>
public sealed record CustomColumn(string Head, string Type, string Path, bool IsWide);
