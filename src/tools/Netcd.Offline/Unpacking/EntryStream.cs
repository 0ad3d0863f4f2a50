using Netcd.Backup;

namespace Netcd.Offline.Unpacking;

/// <summary>Reads an entry of an archive, and fails if it ends early. The framework accepts that.</summary>
/// <param name="source">The entry's data, which stays open.</param>
/// <param name="length">The length that the archive states.</param>
internal sealed class EntryStream(Stream source, long length) : ForwardStream
{
    private long _count;

    public override bool CanRead => true;

    public override int Read(Span<byte> buffer)
    {
        var count = source.Read(buffer);
        _count += count;
        return count == 0 && !buffer.IsEmpty && _count < length ? throw new EndOfStreamException() : count;
    }
}
