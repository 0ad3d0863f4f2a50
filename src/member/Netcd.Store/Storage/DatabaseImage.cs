using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.TestBuilds;
using Netcd.Store.Readers;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>
/// A complete backend file as of one commit, for sending to a member or a client. Holds pages until it is disposed, or
/// until the file is so close to its quota that they are needed. Read it from beginning to end, on one thread at a
/// time.
/// </summary>
public sealed class DatabaseImage : IDisposable, ISlowReader
{
    private readonly SlowReaders? _readers;
    private readonly Lock _lock = new();

    // The rest is read from the view or, after that is released, from the copy, which begins at an offset of its own.
    // Without either, the image has ended.
    private BackendView? _view;
    private ReaderCopy? _copy;
    private long _copyOffset;

    // End of the part that is copied so far. Only for the holder.
    private long _copiedTo;

    // End of the last read.
    private long _position;

    // Whether the store is working on this image, which can only be released afterwards.
    private bool _isHeld;
    private volatile bool _isDisposed;

    /// <param name="view">The state to send; the image takes over the caller's reference.</param>
    /// <param name="readers">Where the image is registered while it is read; null if it may keep its pages.</param>
    /// <param name="mayEnd">Whether the image may fail for lack of space.</param>
    internal DatabaseImage(BackendView view, SlowReaders? readers = null, bool mayEnd = false)
    {
        _view = view;
        _readers = readers;
        MayEnd = mayEnd;
        LengthBytes = view.Pages.SizeBytes;
        ConsistentIndex = MetaBucket.ReadConsistentIndex(view.Pages);
        readers?.Add(this);
    }

    /// <summary>Length of the stream in bytes, without a hash at the end.</summary>
    public long LengthBytes { get; }

    /// <summary>Index of the last entry whose effects are in the image.</summary>
    public LogIndex ConsistentIndex { get; }

    /// <inheritdoc/>
    public bool MayEnd { get; }

    /// <inheritdoc/>
    bool ISlowReader.IsWholeDatabase => true;

    /// <inheritdoc/>
    BackendView? ISlowReader.View => Volatile.Read(ref _view);

    /// <inheritdoc/>
    long ISlowReader.RemainingBytes => LengthBytes - Volatile.Read(ref _position);

    // Bytes copied between two checks whether the receiver has gone.
    private static int ImageCopyPieceBytes => Knob.Of(1024 * 1024, least: 4096);

    /// <summary>
    /// Reads the stream from an offset. Returns the number of bytes, which fill the span unless the stream ends.
    /// </summary>
    /// <exception cref="ReaderEndedException">The space that the image held was needed.</exception>
    public int Read(long offset, Span<byte> destination)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            var count = (int)Math.Min(destination.Length, LengthBytes - offset);
            if (_view is { } view)
            {
                count = view.Pages.Transaction.CopyImage(offset, destination);
            }
            else if (_copy is not null)
            {
                _copy.Read(offset - _copyOffset, destination[..count]);
            }
            else if (count > 0)
            {
                throw new ReaderEndedException();
            }

            Volatile.Write(ref _position, offset + count);
            return count;
        }
    }

    public void Dispose()
    {
        _readers?.Remove(this);
        lock (_lock)
        {
            if (!_isDisposed)
            {
                _isDisposed = true;
                ReleaseUnlessHeld();
            }
        }
    }

    /// <inheritdoc/>
    bool ISlowReader.TryHold()
    {
        lock (_lock)
        {
            if (_position == LengthBytes)
            {
                ReleaseView();
            }

            _isHeld = _view is not null;
            return _isHeld;
        }
    }

    /// <inheritdoc/>
    void ISlowReader.BeginCopy() => _copyOffset = _copiedTo = Volatile.Read(ref _position);

    /// <inheritdoc/>
    bool ISlowReader.CopyPiece(ReaderCopy copy)
    {
        // The image is held, so the view stays even if the receiver goes away.
        Invariant.Check(_isHeld && _view is not null);
        var buffer = Pool.Rent<byte>(ImageCopyPieceBytes);
        try
        {
            var count = _view.Pages.Transaction.CopyImage(_copiedTo, buffer);
            copy.Write(buffer.AsSpan(0, count));
            _copiedTo += count;
            return _copiedTo < LengthBytes && !_isDisposed;
        }
        finally
        {
            Pool.Return(buffer);
        }
    }

    /// <inheritdoc/>
    void ISlowReader.MoveTo(ReaderCopy copy) => LetGo(() =>
    {
        _copy = copy;
        ReleaseView();
    });

    /// <inheritdoc/>
    void ISlowReader.End() => LetGo(ReleaseView);

    /// <inheritdoc/>
    void ISlowReader.LetGo() => LetGo(static () => { });

    private void LetGo(Action last)
    {
        lock (_lock)
        {
            last();
            _isHeld = false;
            if (_isDisposed)
            {
                ReleaseUnlessHeld();
            }
        }
    }

    private void ReleaseUnlessHeld()
    {
        if (!_isHeld)
        {
            ReleaseView();
            _copy?.Dispose();
            _copy = null;
        }
    }

    private void ReleaseView()
    {
        _view?.Release();
        _view = null;
    }
}
