using Netcd.Backup;

namespace Netcd.Offline.Unpacking;

/// <summary>Recognizes a format by its first bytes, and then returns all bytes. It leaves the source open.</summary>
internal sealed class SniffedStream : ForwardStream
{
    private const int StartBytes = 512;
    private const int BboltMagicOffset = 16;
    private const int TarMagicOffset = 257;

    private readonly Stream _source;
    private ReadOnlyMemory<byte> _start;

    internal SniffedStream(Stream source)
    {
        _source = source;
        var start = new byte[StartBytes];
        _start = start.AsMemory(0, source.ReadAtLeast(start, start.Length, throwOnEndOfStream: false));
        Kind = start switch
        {
            [0x1f, 0x8b, ..] => ContentKind.Gzip,

            // pzstd begins with a skippable frame.
            [0x28, 0xb5, 0x2f, 0xfd, ..] or [>= 0x50 and <= 0x5f, 0x2a, 0x4d, 0x18, ..] => ContentKind.Zstd,
            [(byte)'P', (byte)'K', 3, 4, ..] or [(byte)'P', (byte)'K', 5, 6, ..] => ContentKind.Zip,
            _ when start.AsSpan().StartsWith("age-encryption.org/"u8) => ContentKind.Age,
            _ when start.AsSpan(BboltMagicOffset) is [0xed, 0xda, 0x0c, 0xed, ..] => ContentKind.Database,
            _ when start.AsSpan(TarMagicOffset).StartsWith("ustar"u8) => ContentKind.Tar,
            _ => ContentKind.Other,
        };
    }

    public override bool CanRead => true;

    internal ContentKind Kind { get; }

    public override int Read(Span<byte> buffer)
    {
        if (_start.IsEmpty)
        {
            return _source.Read(buffer);
        }

        var count = Math.Min(buffer.Length, _start.Length);
        _start.Span[..count].CopyTo(buffer);
        _start = _start[count..];
        return count;
    }
}
