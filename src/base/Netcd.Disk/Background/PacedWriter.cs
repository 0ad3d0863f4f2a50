namespace Netcd.Disk.Background;

/// <summary>
/// Appends to a new file at the speed of the disk, with a few pieces on their way. Left to the page cache,
/// gigabytes would be written at once, and the log's syncs would wait behind them.
/// </summary>
public sealed class PacedWriter(IDiskFile file)
{
    private const int PieceBytes = DiskPolicy.StreamPieceBytes;
    private const int AheadBytes = DiskPolicy.StreamAheadBytes;

    // Writing has begun for the bytes before this.
    private long _begunBytes;

    public IDiskFile File => file;

    public long Length { get; private set; }

    /// <exception cref="IOException">The disk failed. The file must not be used, even if a sync succeeds.</exception>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        file.Write(Length, bytes);
        Length += bytes.Length;
        for (; Length - _begunBytes >= PieceBytes; _begunBytes += PieceBytes)
        {
            file.BeginSync(_begunBytes, PieceBytes);
            if (_begunBytes >= AheadBytes)
            {
                file.WaitForWrites(_begunBytes - AheadBytes, PieceBytes);
            }
        }
    }
}
