namespace Netcd.Bbolt.Walking;

/// <summary>Decides what a <see cref="PageExtract"/> keeps of an entry.</summary>
public interface IValueShortener
{
    /// <summary>Writes the short form of a value, and returns its length; -1 for an entry of another bucket.</summary>
    /// <param name="key">The entry's key.</param>
    /// <param name="value">Any bytes, because the page may be a free one.</param>
    /// <param name="destination">At least as long as the value.</param>
    int Shorten(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, Span<byte> destination);
}
