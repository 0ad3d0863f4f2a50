namespace Netcd.Kubernetes;

/// <summary>The information about a stored object that its key contains.</summary>
/// <param name="Resource">The plural name, such as <c>pods</c>; <c>nodes</c> for keys under <c>minions</c>.</param>
/// <param name="Group">The API group of a custom resource; empty if the key does not contain it.</param>
/// <param name="Namespace">The namespace; empty for cluster-wide objects.</param>
/// <param name="Name">The object's name.</param>
public sealed record RegistryPlace(string Resource, string Group, string Namespace, string Name);
