using System.Buffers;
using Netcd.Store.Readers;
using Netcd.Store.Storage;

namespace Netcd.Store.Ranges;

/// <content>Handling of a selection whose client reads slowly.</content>
public sealed partial class RangeSelection : ISlowReader
{
    // Bytes copied between two checks whether the client has gone.
    private const int CopiedAtOnceBytes = 256 * 1024;

    // The remaining records, once the view is released.
    private ReaderCopy? _copy;
    private long _copyPosition;

    // Whether the store is working on this selection, and whether it was released in the meantime. Guarded by _lock.
    private bool _isHeld;
    private volatile bool _isReleased;

    /// <inheritdoc/>
    BackendView? ISlowReader.View => Volatile.Read(ref _view);

    /// <inheritdoc/>
    bool ISlowReader.IsWholeDatabase => false;

    /// <inheritdoc/>
    bool ISlowReader.MayEnd => true;

    /// <inheritdoc/>
    bool ISlowReader.TryHold()
    {
        lock (_lock)
        {
            _isHeld = _view is not null && RemainingBytes > 0;
            return _isHeld;
        }
    }

    /// <inheritdoc/>
    bool ISlowReader.TryMoveTo(ReaderCopy copy)
    {
        long remaining;
        Position next;
        lock (_lock)
        {
            remaining = RemainingBytes;
            next = _next;
        }

        try
        {
            CopyTo(copy, next, remaining);
        }
        catch (IOException)
        {
            return false;
        }

        lock (_lock)
        {
            _copy = copy;
            _copyPosition = remaining - RemainingBytes;
            ReleaseState();
        }

        LetGo();
        return true;
    }

    /// <inheritdoc/>
    void ISlowReader.End()
    {
        lock (_lock)
        {
            ReleaseState();
        }

        LetGo();
    }

    /// <inheritdoc/>
    void ISlowReader.LetGo() => LetGo();

    private void CopyTo(ReaderCopy copy, Position next, long bytes)
    {
        // The selection is held, so the view stays even if the client disconnects.
        var view = _view!;
        var buffer = ArrayPool<byte>.Shared.Rent(CopiedAtOnceBytes);
        try
        {
            while (bytes > 0 && !_isReleased)
            {
                var count = Fill(view, ref next, buffer);
                copy.Write(buffer.AsSpan(0, count));
                bytes -= count;
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private void LetGo()
    {
        bool isReleased;
        lock (_lock)
        {
            isReleased = _isReleased;
            _isHeld = false;
            _isReleased = false;
        }

        if (isReleased)
        {
            Release();
        }
    }

    private int ReadCopy(Span<byte> destination)
    {
        var length = (int)Math.Min(destination.Length, RemainingBytes);
        if (length == 0)
        {
            return 0;
        }

        if (_copy is null)
        {
            throw new ReaderEndedException();
        }

        _copy.Read(_copyPosition, destination[..length]);
        _copyPosition += length;
        return length;
    }
}
