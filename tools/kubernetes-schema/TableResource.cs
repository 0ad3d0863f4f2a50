namespace Netcd.KubernetesSchema;

/// <summary>A resource of one release, with its line in the table.</summary>
internal sealed record TableResource(string Group, string Kind, string Line);
