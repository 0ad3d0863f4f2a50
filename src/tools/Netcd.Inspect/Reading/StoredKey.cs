namespace Netcd.Inspect.Reading;

/// <summary>A key as it is at one revision.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value; empty if it was not read.</param>
/// <param name="CreateRevision">The revision at which the key was created.</param>
/// <param name="ModRevision">The revision at which the key was last written.</param>
/// <param name="Version">The number of writes since the key was created.</param>
/// <param name="Lease">The ID of the key's lease; 0 if it has none.</param>
public sealed record StoredKey(
    ReadOnlyMemory<byte> Key,
    ReadOnlyMemory<byte> Value,
    long CreateRevision,
    long ModRevision,
    long Version,
    long Lease)
{
    /// <summary>The plain bytes of a value that an API server encrypted; empty unless it has been decrypted.</summary>
    public ReadOnlyMemory<byte> Decrypted { get; init; }

    /// <summary>Why the given keys did not decrypt the value; null if they did, or if none were given.</summary>
    public string? DecryptionProblem { get; init; }

    /// <summary>The bytes to decode: the decrypted ones if there are any, or else the value.</summary>
    public ReadOnlyMemory<byte> Readable => Decrypted.IsEmpty ? Value : Decrypted;
}
