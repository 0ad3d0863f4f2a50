using System.IO.Hashing;
using Netcd.Backup;

namespace Netcd.Offline.Unpacking;

/// <summary>
/// Reads an entry of an archive, and compares its length and its checksum at the end. The framework does neither.
/// </summary>
/// <param name="source">The entry's data, which stays open.</param>
/// <param name="length">The length that the archive states.</param>
/// <param name="checksum">The CRC-32 that the archive states; null if it has none.</param>
internal sealed class EntryStream(Stream source, long length, uint? checksum) : ForwardStream
{
    private readonly Crc32? _crc = checksum is null ? null : new Crc32();
    private long _count;

    public override bool CanRead => true;

    public override int Read(Span<byte> buffer)
    {
        var count = source.Read(buffer);
        _crc?.Append(buffer[..count]);
        _count += count;
        if (count > 0 || buffer.IsEmpty)
        {
            return count;
        }

        return _crc?.GetCurrentHashAsUInt32() != checksum
            ? throw new InvalidDataException("it does not match its checksum")
            : _count < length ? throw new EndOfStreamException() : 0;
    }
}
