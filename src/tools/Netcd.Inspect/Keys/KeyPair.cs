using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>A key that differs between two revisions. Its values may be left out.</summary>
/// <param name="Before">The key at the first revision; null if it did not exist.</param>
/// <param name="After">The key at the second revision; null if it does not exist.</param>
public sealed record KeyPair(StoredKey? Before, StoredKey? After)
{
    // At least one of them exists.
    public ReadOnlyMemory<byte> Key => (Before ?? After)!.Key;
}
