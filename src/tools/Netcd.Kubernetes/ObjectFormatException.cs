namespace Netcd.Kubernetes;

/// <summary>
/// Text or an object from a user is not valid. The message says where: the path of a field, or line and column.
/// </summary>
public sealed class ObjectFormatException(string message) : Exception(message);
