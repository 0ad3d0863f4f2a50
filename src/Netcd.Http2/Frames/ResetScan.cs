using System.Buffers;

namespace Netcd.Http2.Frames;

/// <summary>Looks ahead in input that has not been processed.</summary>
public static class ResetScan
{
    /// <summary>Returns the streams that the input resets; null for none. It must begin with a frame.</summary>
    public static HashSet<int>? StreamsOf(ReadOnlySequence<byte> input)
    {
        HashSet<int>? streams = null;
        Span<byte> bytes = stackalloc byte[FrameHeader.SizeBytes];
        while (input.Length >= FrameHeader.SizeBytes)
        {
            input.Slice(0, FrameHeader.SizeBytes).CopyTo(bytes);
            var header = FrameHeader.Read(bytes);
            if (header.Type == FrameType.RstStream)
            {
                (streams ??= []).Add(header.StreamId);
            }

            input = input.Slice(Math.Min(input.Length, FrameHeader.SizeBytes + header.Length));
        }

        return streams;
    }
}
