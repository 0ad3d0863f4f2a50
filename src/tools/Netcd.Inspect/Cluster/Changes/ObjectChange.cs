using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Changes;

/// <summary>An object that was added (+), changed (~) or deleted (-), with a line for each changed field.</summary>
public sealed record ObjectChange(char Mark, RegistryPlace Place, IReadOnlyList<string> Fields);
