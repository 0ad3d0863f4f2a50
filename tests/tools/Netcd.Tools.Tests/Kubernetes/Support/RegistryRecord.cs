namespace Netcd.Kubernetes.Tests.Support;

/// <param name="Key">The key in etcd.</param>
/// <param name="Value">The stored bytes.</param>
/// <param name="Revision">The revision of the write, which kubectl shows as the resource version.</param>
internal sealed record RegistryRecord(string Key, byte[] Value, long Revision);
