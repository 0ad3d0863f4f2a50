namespace Netcd.Disk.Managed;

/// <summary>A file of <see cref="MemoryDisk"/> in an array. The garbage collector frees it.</summary>
internal sealed class MemoryFile(string path) : SharedFile, IDisposable
{
    private readonly ManagedImage _image = new(path, below: null);

    public override long Length => _image.LengthBytes;

    public override int Read(long offset, Span<byte> buffer) => _image.Read(offset, buffer);

    public override void Write(long offset, ReadOnlySpan<byte> data) => _image.Write(offset, data);

    public override void SetLength(long length) => _image.SetLength(length);

    public override void Sync()
    {
        // There is no disk.
    }

    public override IMappedFile Map(long reserveBytes) => new OverlayMap(_image);

    /// <summary>Called when its name is deleted. An image without a file below it stays usable.</summary>
    public void Dispose() => _image.Dispose();
}
