using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.TestBuilds;
using Netcd.Disk.Background;
using Netcd.Store.Checksums;
using Netcd.Store.Readers;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>
/// A complete backend file as of one commit, for sending to a member or a client. Holds pages until it is disposed, or
/// until the file is so close to its quota that they are needed. Read it from beginning to end, on one thread at a
/// time, and then call <see cref="ContinueCheck"/> until it ends, before the receiver may rely on it.
/// </summary>
/// <remarks>The check comes last, so that it also finds damage that has happened during the transfer.</remarks>
public sealed class DatabaseImage : IDisposable, ISlowReader
{
    private readonly SlowReaders? _readers;
    private readonly IDamageSink? _sink;
    private readonly Lock _lock = new();

    // Null once it has ended, with or without damage.
    private SealCheck? _check;
    private CorruptionException? _damage;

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
    /// <param name="options">The backend's options.</param>
    internal DatabaseImage(BackendView view, SlowReaders? readers, bool mayEnd, BackendOptions options)
    {
        _sink = options.Damage;
        Pace = new BackgroundPace(options.LogSyncs);
        _check = new SealCheck(known: null, locates: _sink?.GoesOn == true)
            .Begin(view.Pages.Transaction, view.Pages.Seal);
        _view = view;
        _readers = readers;
        MayEnd = mayEnd;
        LengthBytes = view.Pages.SizeBytes;
        ConsistentIndex = MetaBucket.ReadConsistentIndex(view.Pages);
        readers?.Add(this);
    }

    /// <summary>Length of the stream in bytes, without a hash at the end.</summary>
    public long LengthBytes { get; }

    /// <summary>Tells the sender when to rest. The receiver may write to the disk that has this log.</summary>
    public BackgroundPace Pace { get; }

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

    /// <summary>How much one step of the check reads.</summary>
    public static int ImageCheckStepBytes => Knob.Of(4 << 20, least: 4096);

    // Bytes copied between two checks whether the receiver has gone.
    private static int ImageCopyPieceBytes => Knob.Of(1024 * 1024, least: 4096);

    /// <summary>
    /// Reads the stream from an offset. Returns the number of bytes, which fill the span unless the stream ends.
    /// </summary>
    /// <exception cref="ReaderEndedException">The space that the image held was needed.</exception>
    /// <exception cref="CorruptionException">The disk cannot read it. That has been reported.</exception>
    public int Read(long offset, Span<byte> destination)
    {
        try
        {
            return Copy(offset, destination);
        }
        catch (CorruptionException damage)
        {
            _sink?.Report(damage);
            throw;
        }
    }

    /// <summary>Returns the store's revision in the image, and its last compaction. Call it before any read.</summary>
    /// <exception cref="CorruptionException">The image is damaged.</exception>
    /// <exception cref="ReaderEndedException">Its pages were needed.</exception>
    public (long Current, long Compacted) ReadRevisions()
    {
        lock (_lock)
        {
            var pages = _view?.Pages ?? throw new ReaderEndedException();
            var compacted = MetaBucket.ReadLastCompact(pages.Transaction);
            var cursor = pages.KeyCursor();
            return (Math.Max(compacted, cursor.Last() ? RevisionKey.Read(cursor.Key, out _).Main : 1), compacted);
        }
    }

    /// <summary>Checks a part of the state. Returns false when all of it has turned out to be sound.</summary>
    /// <exception cref="CorruptionException">It is damaged.</exception>
    /// <exception cref="ReaderEndedException">The space that the image held was needed.</exception>
    public bool ContinueCheck()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (_check is not null && _view is null)
            {
                throw new ReaderEndedException();
            }
        }

        return CheckPiece() || (_damage is { } damage ? throw damage : false);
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
            if (_position == LengthBytes && _check is null)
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
            return !_isDisposed && (_copiedTo < LengthBytes || CheckPiece());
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

    private int Copy(long offset, Span<byte> destination)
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

    // Returns whether more is to check.
    private bool CheckPiece()
    {
        try
        {
            lock (_lock)
            {
                try
                {
                    _check = _view is null || _check?.Continue(ImageCheckStepBytes) == true ? _check : null;
                    return _check is not null;
                }
                catch (CorruptionException damage)
                {
                    (_check, _damage) = (null, damage);
                    throw;
                }
            }
        }
        catch (CorruptionException damage)
        {
            _sink?.Report(damage);
            return false;
        }
    }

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
