using System.Security.Cryptography;
using Netcd.Backup;

namespace Netcd.Offline.Continuous;

/// <summary>Counts, and perhaps hashes, the bytes that are read from a stream, which it owns.</summary>
internal sealed class CountingStream(Stream source, IncrementalHash? hash) : ForwardStream
{
    public override bool CanRead => true;

    internal long Count { get; private set; }

    public override int Read(Span<byte> buffer)
    {
        var count = source.Read(buffer);
        hash?.AppendData(buffer[..count]);
        Count += count;
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        source.Dispose();
        base.Dispose(disposing);
    }
}
