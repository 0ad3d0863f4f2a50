namespace Netcd.KubernetesSchema;

/// <summary>A message of one release. Its word in the table is <c>kind</c>, <c>type</c> or <c>either</c>.</summary>
internal sealed record TableType(
    string Package, string ApiVersion, string Word, string Name, IReadOnlyList<TableField> Fields);
