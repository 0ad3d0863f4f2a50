using System.IO.MemoryMappedFiles;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Disk.Unsafe;

/// <summary>The start of a file, mapped by the framework. It stays valid when the file is closed.</summary>
internal sealed class FileView : IDisposable
{
    private readonly MemoryMappedViewAccessor _view;

    /// <param name="file">The open file.</param>
    /// <param name="length">At least 1, and at most the file's length.</param>
    /// <param name="isCopy">Whether the view may be written. That changes only this process's memory.</param>
    internal FileView(SafeFileHandle file, long length, bool isCopy)
    {
        var access = isCopy ? MemoryMappedFileAccess.CopyOnWrite : MemoryMappedFileAccess.Read;
        using var mapping = MemoryMappedFile.CreateFromFile(
            file, mapName: null, capacity: 0, access, HandleInheritability.None, leaveOpen: true);
        _view = mapping.CreateViewAccessor(0, length, access);
        Length = length;
    }

    internal long Length { get; }

    /// <summary>The caller keeps this object alive and undisposed while it uses the span.</summary>
    internal unsafe Span<byte> Span(long offset, int length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, Length - length);
        return new Span<byte>((byte*)_view.SafeMemoryMappedViewHandle.DangerousGetHandle() + offset, length);
    }

    // Disposing the accessor would first write the whole view to the disk.
    public void Dispose()
    {
        _view.SafeMemoryMappedViewHandle.Dispose();
        _view.Dispose();
    }
}
