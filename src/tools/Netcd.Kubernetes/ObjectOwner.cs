namespace Netcd.Kubernetes;

/// <summary>An owner reference: the object is deleted after this owner.</summary>
/// <param name="ApiVersion">The owner's API version, such as <c>apps/v1</c>.</param>
/// <param name="Kind">The owner's kind, such as <c>ReplicaSet</c>.</param>
/// <param name="Name">The owner's name.</param>
/// <param name="Uid">The owner's unique ID.</param>
/// <param name="IsController">Whether this owner manages the object.</param>
public sealed record ObjectOwner(string ApiVersion, string Kind, string Name, string Uid, bool IsController);
