using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.TestBuilds;
using Netcd.Store.Readers;
using Netcd.Store.Storage;

namespace Netcd.Store.Ranges;

/// <content>Handling of a selection whose client reads slowly.</content>
public sealed partial class RangeSelection : ISlowReader
{
    // The remaining records, once the view is released.
    private ReaderCopy? _copy;
    private long _copyPosition;
    private CorruptionException? _damage;

    // Only for the holder: the length of the copy that it makes, the bytes that are still missing, and their place.
    private long _copyBytes;
    private long _uncopiedBytes;
    private Position _uncopied;

    // Whether the store is working on this selection, and whether it was released in the meantime. Guarded by _lock.
    private bool _isHeld;
    private volatile bool _isReleased;

    /// <inheritdoc/>
    BackendView? ISlowReader.View => Volatile.Read(ref _view);

    /// <inheritdoc/>
    bool ISlowReader.IsWholeDatabase => false;

    /// <inheritdoc/>
    bool ISlowReader.MayEnd => true;

    // Bytes copied between two checks whether the client has gone.
    private static int RangeCopyPieceBytes => Knob.Of(256 * 1024, least: 16);

    /// <inheritdoc/>
    bool ISlowReader.TryHold()
    {
        lock (_lock)
        {
            if (RemainingBytes == 0)
            {
                ReleaseState();
            }

            _isHeld = _view is not null;
            return _isHeld;
        }
    }

    /// <inheritdoc/>
    void ISlowReader.BeginCopy()
    {
        lock (_lock)
        {
            _copyBytes = _uncopiedBytes = RemainingBytes;
            _uncopied = _next;
        }
    }

    /// <inheritdoc/>
    bool ISlowReader.CopyPiece(ReaderCopy copy)
    {
        // The selection is held, so the view stays even if the client disconnects.
        Invariant.Check(_isHeld && _view is not null);
        var buffer = Pool.Rent<byte>(RangeCopyPieceBytes);
        try
        {
            var count = _uncopiedBytes > 0 ? Fill(_view, ref _uncopied, buffer) : 0;
            copy.Write(buffer.AsSpan(0, count));
            _uncopiedBytes -= count;
            return _uncopiedBytes > 0 && !_isReleased;
        }
        catch (CorruptionException damage)
        {
            // The reader gets it with its next read.
            _damage = damage;
            return false;
        }
        finally
        {
            Pool.Return(buffer);
        }
    }

    /// <inheritdoc/>
    void ISlowReader.MoveTo(ReaderCopy copy)
    {
        lock (_lock)
        {
            _copy = copy;
            _copyPosition = _copyBytes - RemainingBytes;
            ReleaseState();
        }

        LetGo();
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

        if (_copy is null || _damage is not null)
        {
            throw (Exception?)_damage ?? new ReaderEndedException();
        }

        _copy.Read(_copyPosition, destination[..length]);
        _copyPosition += length;
        return length;
    }
}
