using Netcd.Disk.Unsafe;

namespace Netcd.Disk.Managed;

/// <summary>
/// The managed form of <see cref="OverlayImage"/>. The bytes of the file below are a view whose changed pages are
/// copies. Those after them are in an array, which is replaced when it grows. Thread safe.
/// </summary>
internal sealed class ManagedImage : IFileImage
{
    private readonly string _path;
    private readonly FileView? _view;
    private readonly MapGuard? _guard;
    private readonly long _viewBytes;

    // Guards changes. Invariant: the bytes after the length are zero.
    private readonly Lock _lock = new();
    private volatile byte[] _tail = [];
    private long _lengthBytes;

    public ManagedImage(string path, ManagedFile? below)
    {
        (_path, Below) = (path, below);

        // Who finds a file in use tries its lock first, and must get that far.
        if (below is { IsBusy: false, Length: > 0 })
        {
            _view = ((OpenedFile)below.Shared).View(below.Length, isCopy: true);
            _guard = new MapGuard((offset, length) => MapGuard.TryRead(below.Read, offset, length));
            _lengthBytes = _viewBytes = _view.Length;
        }
    }

    public IDiskFile? Below { get; }

    public long ReservedBytes => _viewBytes + Array.MaxLength;

    // The length of a file that was busy is that file's error.
    public long LengthBytes =>
        Below is ManagedFile { WasBusy: { } refusal } ? throw refusal : Volatile.Read(ref _lengthBytes);

    public int Read(long offset, Span<byte> buffer)
    {
        var count = (int)Math.Clamp(LengthBytes - offset, 0, buffer.Length);
        if (count > 0)
        {
            var early = Early(offset, count);
            early.CopyTo(buffer);
            Late(offset, count).CopyTo(buffer[early.Length..]);
        }

        return count;
    }

    public void Write(long offset, ReadOnlySpan<byte> data)
    {
        lock (_lock)
        {
            Reserve(offset + data.Length);
            var early = Early(offset, data.Length);
            data[..early.Length].CopyTo(early);
            data[early.Length..].CopyTo(Late(offset, data.Length));
            Volatile.Write(ref _lengthBytes, Math.Max(LengthBytes, offset + data.Length));
        }
    }

    public void SetLength(long length)
    {
        lock (_lock)
        {
            Reserve(length);
            for (var (at, end) = (length, LengthBytes); at < end; at += int.MaxValue)
            {
                var count = (int)Math.Min(end - at, int.MaxValue);
                Early(at, count).Clear();
                Late(at, count).Clear();
            }

            Volatile.Write(ref _lengthBytes, length);
        }
    }

    public ReadOnlySpan<byte> Span(long offset, int length) =>
        offset >= _viewBytes ? Late(offset, length)
        : FindBad(offset, length) is >= 0 and var bad ? throw BadSector.At(_path, bad)
        : offset + length <= _viewBytes ? Early(offset, length)
        : (byte[])[.. Early(offset, length), .. Late(offset, length)];

    public void Prefetch(long offset, int length)
    {
        // It is only a hint.
    }

    public void LockMemory() => throw new IOException($"mlock {_path}: this needs Linux");

    public void Dispose()
    {
        _guard?.Dispose();
        _view?.Dispose();
        Below?.Dispose();
    }

    // The part of a range that lies in the view.
    private Span<byte> Early(long offset, int length) => offset >= _viewBytes ? []
        : FindBad(offset, length) >= 0 ? throw BadSector.ReadError(_path)
        : _view!.Span(offset, (int)Math.Min(length, _viewBytes - offset)); // It has bytes.

    private long FindBad(long offset, int length) => _guard?.FindBad(offset, length, _viewBytes) ?? -1;

    // The part of a range that lies in the array.
    private Span<byte> Late(long offset, int length) => offset + length > _viewBytes
        ? _tail.AsSpan((int)Math.Max(0, offset - _viewBytes)..(int)(offset + length - _viewBytes))
        : [];

    private void Reserve(long length)
    {
        const int NoSpace = 28;
        if (length > ReservedBytes)
        {
            throw new IOException($"write {_path}: no space left: a file in memory can grow by 2 GB", NoSpace);
        }

        if (length - _viewBytes > _tail.Length)
        {
            var larger = new byte[Math.Min(Math.Max(length - _viewBytes, _tail.Length * 3L / 2), Array.MaxLength)];
            _tail.CopyTo(larger, 0);
            _tail = larger;
        }
    }
}
