namespace Netcd.KubernetesSchema;

/// <summary>A field of one release, in the words of the table. A message's name includes its package.</summary>
internal sealed record TableField(int Number, string Name, string Omits, string Shape, string Type)
{
    public bool IsMessage => Type.Contains('.', StringComparison.Ordinal);

    /// <summary>Whether the field appears in JSON or in the stored bytes even if nobody has set it.</summary>
    public bool IsAlwaysPresent => Shape.Length == 0 || Omits.Length == 0;
}
