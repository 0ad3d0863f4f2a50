namespace Netcd.Disk;

/// <summary>
/// A file mapped read-only at a fixed address until this object is disposed. Reading a span of it after that crashes
/// the process, so the owner must count the readers.
/// </summary>
public interface IMappedFile : IDisposable
{
    /// <summary>Reserved address space; <see cref="Grow"/> beyond it throws.</summary>
    long ReservedBytes { get; }

    /// <summary>Bytes that can be read now.</summary>
    long MappedBytes { get; }

    /// <summary>
    /// Maps the file up to <paramref name="length"/>, which must not exceed the file's length. Earlier spans stay
    /// valid.
    /// </summary>
    void Grow(long length);

    /// <summary>Locks the mapping in memory (mlock), including what <see cref="Grow"/> adds later.</summary>
    /// <exception cref="IOException">The system does not allow it.</exception>
    void LockMemory();

    /// <summary>
    /// Takes the pages that were read out of the process's resident memory. They stay in the page cache, and spans stay
    /// valid. This is a hint, and never fails.
    /// </summary>
    void ReleasePages()
    {
        // Only a real mapping has such pages.
    }

    /// <summary>
    /// Begins to read bytes from the disk into the page cache, without waiting for them. This is a hint: it never
    /// fails, and it ignores bytes outside the mapping.
    /// </summary>
    void ReadAhead(long offset, int length)
    {
        // Only a real mapping reads from a disk.
    }

    /// <summary>Returns a bounds-checked span of the mapping, valid until this object is disposed.</summary>
    /// <exception cref="Base.CorruptionException">The bytes have a <see cref="BadSector"/>.</exception>
    ReadOnlySpan<byte> Slice(long offset, int length);

    /// <summary>
    /// Prefetches bytes that will be read soon into the processor's cache. This is a hint: it never fails, and it
    /// ignores bytes outside the mapping.
    /// </summary>
    void Prefetch(long offset, int length);
}
