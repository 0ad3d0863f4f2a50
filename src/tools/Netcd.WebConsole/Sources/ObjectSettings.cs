using Netcd.Inspect.Cluster.Encryption;
using Netcd.Kubernetes;

namespace Netcd.WebConsole.Sources;

/// <summary>How to decode the objects of Kubernetes.</summary>
/// <param name="Kinds">The kinds.</param>
/// <param name="Encryption">The API server's keys; null to decrypt nothing.</param>
/// <param name="Prefix">The API server's prefix; null to find it.</param>
/// <param name="Flags">The flags that gave the kinds and the keys, for the commands that the pages show.</param>
public sealed record ObjectSettings(
    KindTable Kinds, EncryptionConfig? Encryption, string? Prefix, IReadOnlyList<string> Flags);
