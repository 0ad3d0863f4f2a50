namespace Netcd.Store.Readers;

/// <summary>
/// A copy of the data that a slow reader has yet to read. One thread writes it from beginning to end, then another
/// reads it in the same order.
/// </summary>
internal abstract class ReaderCopy : IDisposable
{
    /// <summary>Appends bytes.</summary>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public abstract void Write(ReadOnlySpan<byte> bytes);

    /// <summary>Fills a span. The data before it will not be read again.</summary>
    public abstract void Read(long offset, Span<byte> destination);

    /// <summary>Releases the space. Must be called exactly once.</summary>
    public abstract void Dispose();
}
