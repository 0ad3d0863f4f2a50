using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Disk;
using Netcd.Disk.Background;

namespace Netcd.Bbolt.Writing;

/// <summary>
/// Writes the dirty pages of a commit in ascending order, combining neighbours into writes of up to 1 MiB. Owned by the
/// database and used by one commit at a time.
/// </summary>
internal sealed class PageWriter(IDiskFile file, int pageSizeBytes, bool syncs)
{
    private static int PageBufferBytes => Knob.Of(1 << 20, least: FirstBufferBytes);

    // Enough for the commits of an idle member.
    private const int FirstBufferBytes = 32 << 10;

    private byte[] _buffer = [];
    private int _filled;

    // File offset of the first byte in the buffer.
    private long _offset;
    private bool _beginsSync;
    private Func<bool>? _hasTime;

    // The writes since the last wait, their length, and where the first of them begins.
    private int _writes;
    private long _writtenBytes;
    private long _firstOffset;

    /// <param name="space">Has the pages.</param>
    /// <param name="beginsSync">Whether the disk gets each long write at once, while the next is prepared.</param>
    /// <param name="hasTime">See <see cref="BboltWriteTransaction.HasTime"/>.</param>
    public void Write(WriteSpace space, bool beginsSync, Func<bool>? hasTime)
    {
        (_beginsSync, _hasTime) = (beginsSync, syncs ? hasTime : null);
        space.Dirty.Sort(static (left, right) => left.PageId.CompareTo(right.PageId));
        var bufferBytes = (long)space.Dirty.Count * pageSizeBytes <= FirstBufferBytes
            ? FirstBufferBytes
            : PageBufferBytes;
        if (_buffer.Length < bufferBytes)
        {
            _buffer = GC.AllocateUninitializedArray<byte>(bufferBytes);
        }

        var previousEnd = 2;
        (_filled, _writes, _writtenBytes) = (0, 0, 0);
        foreach (ref readonly var dirty in CollectionsMarshal.AsSpan(space.Dirty))
        {
            Invariant.Check(dirty.PageId >= previousEnd, $"page {dirty.PageId} is written twice or is a meta");
            previousEnd = dirty.PageId + dirty.PageCount;
            PageSerializer.Write(space, dirty, Reserve(dirty.PageId, dirty.PageCount));
        }

        Flush();
        if (_buffer.Length > PageBufferBytes)
        {
            _buffer = [];
        }
    }

    private Span<byte> Reserve(int pageId, int pageCount)
    {
        var offset = (long)pageId * pageSizeBytes;
        var length = checked(pageCount * pageSizeBytes);
        if (offset != _offset + _filled || _filled + length > _buffer.Length)
        {
            Flush();
            _offset = offset;
            if (_buffer.Length < length)
            {
                _buffer = GC.AllocateUninitializedArray<byte>(Math.Max(length, PageBufferBytes));
            }
        }

        _filled += length;
        return _buffer.AsSpan(_filled - length, length);
    }

    private void Flush()
    {
        for (var done = 0; done < _filled;)
        {
            var limit = DiskPolicy.BytesBetweenWaits(_hasTime?.Invoke() == true);
            var room = _writtenBytes < limit ? limit - (int)_writtenBytes : limit;
            var piece = _buffer.AsSpan(done, Math.Min(_filled - done, room));
            WritePiece(_offset + done, piece, limit);
            done += piece.Length;
        }

        _filled = 0;
    }

    private void WritePiece(long offset, ReadOnlySpan<byte> piece, int bytesBetweenWaits)
    {
        file.Write(offset, piece);
        if (_beginsSync && piece.Length > FirstBufferBytes)
        {
            file.BeginSync(offset, piece.Length);
        }

        _firstOffset = _writes++ == 0 ? offset : _firstOffset;
        _writtenBytes += piece.Length;
        if (syncs && (_writes == DiskPolicy.WritesBetweenWaits || (_writtenBytes >= bytesBetweenWaits && !_beginsSync)))
        {
            (_writes, _writtenBytes) = (0, 0);
            file.WaitForWrites(_firstOffset, offset + piece.Length - _firstOffset);
        }
    }
}
