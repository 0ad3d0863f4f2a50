namespace Netcd.Disk;

/// <summary>A file's contents with this process's changes. One thread writes, and several may read.</summary>
internal interface IFileImage : IDisposable
{
    /// <summary>The unchanged file, which this object closes; null if the image began empty.</summary>
    IDiskFile? Below { get; }

    /// <summary>The length to which it may grow.</summary>
    long ReservedBytes { get; }

    long LengthBytes { get; }

    int Read(long offset, Span<byte> buffer);

    void Write(long offset, ReadOnlySpan<byte> data);

    void SetLength(long length);

    /// <summary>
    /// Returns bytes of the file. The caller must first check that the file contains them. The span need not show
    /// later writes to them.
    /// </summary>
    ReadOnlySpan<byte> Span(long offset, int length);

    void Prefetch(long offset, int length);

    void LockMemory();
}
