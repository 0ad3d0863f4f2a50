using System.Buffers;

namespace Netcd.Peer.Streams;

/// <summary>Counts the bytes that are written through it.</summary>
internal sealed class CountingBuffer(IBufferWriter<byte> inner) : IBufferWriter<byte>
{
    /// <summary>Number of bytes since it was last set to zero.</summary>
    public int Unflushed { get; set; }

    public void Advance(int count)
    {
        inner.Advance(count);
        Unflushed += count;
    }

    public Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

    public Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);
}
