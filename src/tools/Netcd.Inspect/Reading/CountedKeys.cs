namespace Netcd.Inspect.Reading;

/// <summary>The first keys of a span, without values.</summary>
/// <param name="Keys">The keys, in order.</param>
/// <param name="Count">The number of all keys in the span.</param>
/// <param name="Revision">The revision that was read.</param>
public sealed record CountedKeys(IReadOnlyList<StoredKey> Keys, long Count, long Revision);
