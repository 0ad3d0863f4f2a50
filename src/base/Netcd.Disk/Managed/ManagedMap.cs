using Netcd.Disk.Unsafe;

namespace Netcd.Disk.Managed;

/// <summary>
/// The managed form of <see cref="RealMappedFile"/>. The framework cannot extend a view, so each growth maps the whole
/// file again. The earlier views stay, because their spans may be in use.
/// </summary>
internal sealed class ManagedMap : IMappedFile
{
    private readonly OpenedFile _file;
    private readonly MapGuard _guard;

    // Also the lock of growing and disposing.
    private readonly List<FileView> _views = [];
    private volatile FileView? _latest;
    private bool _isDisposed;

    public ManagedMap(OpenedFile file, long reserveBytes)
    {
        (_file, ReservedBytes) = (file, reserveBytes);
        Grow(file.Length);
        _guard = new MapGuard((offset, length) => MapGuard.TryRead(file.Read, offset, length));

        // Windows cannot delete a file that is mapped.
        file.Retain();
    }

    public long ReservedBytes { get; }

    public long MappedBytes => _latest?.Length ?? 0;

    public void Grow(long length)
    {
        lock (_views)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (length > ReservedBytes)
            {
                throw new IOException(
                    $"{_file.Path}: {length} bytes exceed the {ReservedBytes} bytes reserved to map it");
            }

            if (length > MappedBytes)
            {
                _views.Add(_latest = _file.View(length, isCopy: false));
            }
        }
    }

    public void LockMemory() => throw new IOException($"mlock {_file.Path}: this needs Linux");

    public ReadOnlySpan<byte> Slice(long offset, int length) =>
        _latest is { } view ? Loaded(view, offset, length)
        : offset == 0 && length == 0 ? []
        : throw new ArgumentOutOfRangeException(nameof(offset), $"{_file.Path}: no bytes are mapped");

    public void Prefetch(long offset, int length)
    {
        // It is only a hint.
    }

    public void Dispose()
    {
        lock (_views)
        {
            if (!_isDisposed)
            {
                (_isDisposed, _latest) = (true, null);
                _guard.Dispose();
                _views.ForEach(static view => view.Dispose());
                _file.Release();
            }
        }
    }

    private Span<byte> Loaded(FileView view, long offset, int length)
    {
        var bytes = view.Span(offset, length);
        return _guard.FindBad(offset, length, view.Length) is >= 0 and var bad
            ? throw BadSector.At(_file.Path, bad)
            : bytes;
    }
}
