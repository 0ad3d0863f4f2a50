using System.Buffers;
using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Bbolt.Pages;
using Netcd.Disk;
using Netcd.Disk.Background;

namespace Netcd.Bbolt.Walking;

/// <summary>
/// Copies the branches of a file that passes by, and its leaves with shortened values, to a scratch file. A
/// <see cref="PageWalk"/> can then read these instead of the file. Used by one thread at a time.
/// </summary>
/// <remarks>
/// The roots may come last, so it keeps everything that looks like a page. The walk takes those that the trees reach,
/// and reads from the file what is missing here. So it can stop copying at any time: when the disk is short of space or
/// fails, and when the values are so small that reading the file again is no slower.
/// </remarks>
public sealed class PageExtract(IDisk disk, IDiskFile scratch, IValueShortener shortener) : IDisposable
{
    // Marks the locations of the extract's pages.
    private const long LocationFlag = 1L << 60;
    private const int FileBytesPerByteMin = 3;

    // For each page of the file, the offset of its copy; -1 if there is none. A copy follows its length.
    private readonly List<long> _offsets = [];

    // The bytes of the file from the next page on, as far as they have arrived.
    private readonly ArrayBufferWriter<byte> _input = new();
    private readonly ArrayBufferWriter<byte> _output = new();
    private readonly PacedWriter _writer = new(scratch);
    private IMappedFile? _map;

    // Zero until the first meta has arrived.
    private int _pageSizeBytes;
    private long _fileBytes;
    private bool _hasStopped;

    // Of a longer leaf, a walk reads so little that no copy is needed.
    private static int ExtractedPageBytesMax => Knob.Of(1 << 20, least: 1024);

    /// <summary>Takes the next bytes of the file.</summary>
    public void Add(ReadOnlySpan<byte> bytes)
    {
        // Only the page that the last call has begun is copied.
        while (!_hasStopped && !bytes.IsEmpty)
        {
            if (_input.WrittenCount == 0 && NeededBytes(bytes) is var length && length <= bytes.Length)
            {
                Take(bytes[..length]);
                bytes = bytes[length..];
                continue;
            }

            var count = Math.Min(NeededBytes(_input.WrittenSpan) - _input.WrittenCount, bytes.Length);
            _input.Write(bytes[..count]);
            bytes = bytes[count..];
            if (NeededBytes(_input.WrittenSpan) == _input.WrittenCount)
            {
                Take(_input.WrittenSpan);
                _input.ResetWrittenCount();
            }
        }

        if (_output.WrittenCount >= ExtractedPageBytesMax / 4)
        {
            Flush();
        }
    }

    /// <summary>Ends the file. Until then, a walk finds no page here.</summary>
    public void Complete()
    {
        Flush();
        _map = _offsets.Count > 0 && _writer.Length > 0 ? disk.Map(scratch, _writer.Length) : null;
    }

    public void Dispose()
    {
        _map?.Dispose();
        scratch.Dispose();
    }

    internal static bool IsOwn(long location) => location >= LocationFlag;

    internal bool Has(ulong id, Meta meta) =>
        _map is not null && meta.PageSizeBytes == _pageSizeBytes
        && id < Math.Min((ulong)_offsets.Count, meta.HighWaterMark) && _offsets[(int)id] >= 0;

    /// <summary>False if there is no copy of a page that lies within the state.</summary>
    internal bool TryGet(ulong id, PageSource source, out PageView page)
    {
        page = default;
        if (!Has(id, source.Meta))
        {
            return false;
        }

        var location = LocationFlag + _offsets[(int)id];
        var bytes = Bytes(location + sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(Bytes(location, sizeof(int))));
        page = PageView.Create(bytes, source.Path, id, location + sizeof(int));
        return id + (ulong)page.Overflow < source.Meta.HighWaterMark;
    }

    internal ReadOnlySpan<byte> Bytes(long location, int length)
    {
        Invariant.Check(_map is not null);
        return _map.Slice(location - LocationFlag, length);
    }

    // The length of the piece that begins with these bytes, as far as they tell.
    private int NeededBytes(ReadOnlySpan<byte> start)
    {
        if (_pageSizeBytes == 0)
        {
            return start.Length < BboltLimits.PageSizeBytesMin
                ? BboltLimits.PageSizeBytesMin
                : Meta.TryRead(start, out _)?.PageSizeBytes ?? BboltLimits.PageSizeBytesMin;
        }

        return start.Length >= _pageSizeBytes && IsWanted(start)
            ? ((int)PageFormat.ReadOverflow(start) + 1) * _pageSizeBytes
            : _pageSizeBytes;
    }

    private bool IsWanted(ReadOnlySpan<byte> page) =>
        PageFormat.ReadId(page) == (ulong)_offsets.Count && _offsets.Count >= 2
        && PageFormat.ReadFlags(page) is PageFormat.LeafFlag or PageFormat.BranchFlag
        && PageFormat.ReadOverflow(page) < ExtractedPageBytesMax / _pageSizeBytes;

    private void Take(ReadOnlySpan<byte> piece)
    {
        if (_pageSizeBytes == 0)
        {
            var meta = Meta.TryRead(piece, out _);
            (_pageSizeBytes, _fileBytes, _hasStopped) = (piece.Length, meta?.SizeBytes ?? 0, meta is null);
        }

        var room = _output.GetSpan(sizeof(int) + (2 * piece.Length));
        var length = IsWanted(piece) ? Copy(piece, room[sizeof(int)..]) : -1;
        _offsets.Add(length < 0 ? -1 : _writer.Length + _output.WrittenCount);
        for (var more = piece.Length / _pageSizeBytes; more > 1; more--)
        {
            _offsets.Add(-1);
        }

        if (length >= 0)
        {
            BinaryPrimitives.WriteInt32LittleEndian(room, length);
            _output.Advance(sizeof(int) + length);
        }
    }

    // Returns the length of the copy; -1 if the walk must read this page from the file.
    private int Copy(ReadOnlySpan<byte> page, Span<byte> copy)
    {
        if (PageFormat.ReadFlags(page) == PageFormat.BranchFlag)
        {
            page.CopyTo(copy);
            return page.Length;
        }

        var count = PageFormat.ReadCount(page);
        var end = PageFormat.HeaderBytes + (count * PageFormat.ElementBytes);
        if (end > page.Length)
        {
            return -1;
        }

        page[..end].CopyTo(copy);
        for (var i = 0; i < count; i++)
        {
            var at = PageFormat.HeaderBytes + (i * PageFormat.ElementBytes);
            var element = copy[at..];
            var start = PageFormat.LeafEntryOffset(page, i);
            var keyBytes = BinaryPrimitives.ReadUInt32LittleEndian(element[8..]);
            var valueBytes = BinaryPrimitives.ReadUInt32LittleEndian(element[12..]);
            if (BinaryPrimitives.ReadUInt32LittleEndian(element) != 0 || start + keyBytes + valueBytes > page.Length
                || end > page.Length)
            {
                return -1;
            }

            var key = page.Slice((int)start, (int)keyBytes);
            key.CopyTo(copy[end..]);
            var value = page.Slice((int)start + key.Length, (int)valueBytes);
            var shortBytes = shortener.Shorten(key, value, copy[(end + key.Length)..]);
            if (shortBytes < 0)
            {
                return -1;
            }

            BinaryPrimitives.WriteInt32LittleEndian(element[4..], end - at);
            BinaryPrimitives.WriteInt32LittleEndian(element[12..], shortBytes);
            end += key.Length + shortBytes;
        }

        return end;
    }

    private void Flush()
    {
        if (_output.WrittenCount == 0)
        {
            return;
        }

        var arrivedBytes = (long)_offsets.Count * _pageSizeBytes;
        var missingBytes = _fileBytes - arrivedBytes;
        try
        {
            if (!DiskPolicy.HasRoomForScratch(disk, Path.GetDirectoryName(scratch.Path) ?? "/", missingBytes))
            {
                Drop();
            }
            else
            {
                _writer.Append(_output.WrittenSpan);
                _hasStopped = _writer.Length > (arrivedBytes / FileBytesPerByteMin) + (4 * ExtractedPageBytesMax);
            }
        }
        catch (IOException)
        {
            Drop();
        }

        _output.ResetWrittenCount();
    }

    private void Drop()
    {
        _hasStopped = true;
        _offsets.Clear();
        scratch.Dispose();
    }
}
