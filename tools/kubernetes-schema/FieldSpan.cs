namespace Netcd.KubernetesSchema;

/// <summary>One form of a field, with the first and the last release that have it.</summary>
internal sealed record FieldSpan(TableField Field, int First, int Last);
