using Netcd.Disk;

namespace Netcd.Offline.Salvaging.Remains;

/// <summary>
/// A file that is only read, and gives zeros for the blocks that the disk cannot read. The rest of the file may be all
/// that is left of the data.
/// </summary>
internal sealed class ZeroFilledFile(IDiskFile file) : IDiskFile
{
    private const int BlockBytes = 4096;

    // A disk may take seconds for each failure, so no block is tried again.
    private readonly HashSet<long> _bad = [];

    public string Path => file.Path;

    public long Length { get; } = file.Length;

    /// <summary>The first error; null if there was none.</summary>
    internal string? Failure { get; private set; }

    public long DataEnd() => file.DataEnd();

    public int Read(long offset, Span<byte> buffer)
    {
        if (Failure is null)
        {
            try
            {
                return file.Read(offset, buffer);
            }
            catch (IOException problem)
            {
                Failure = problem.Message;
            }
        }

        buffer = buffer[..(int)Math.Clamp(Length - offset, 0, buffer.Length)];
        for (var done = 0; done < buffer.Length;)
        {
            var toBlockEnd = BlockBytes - (int)((offset + done) % BlockBytes);
            var part = buffer.Slice(done, Math.Min(toBlockEnd, buffer.Length - done));
            part[ReadBlock(offset + done, part)..].Clear();
            done += part.Length;
        }

        return buffer.Length;
    }

    public bool TryLock(DiskLock kind) => file.TryLock(kind);

    public void Unlock(DiskLock kind) => file.Unlock(kind);

    public void Dispose() => file.Dispose();

    public void Write(long offset, ReadOnlySpan<byte> data) => throw ReadOnly();

    public void SetLength(long length) => throw ReadOnly();

    public void Allocate(long length) => throw ReadOnly();

    public void BeginSync(long offset, long length) => throw ReadOnly();

    public void SyncData() => throw ReadOnly();

    private NotSupportedException ReadOnly() => new($"{Path} is only read");

    private int ReadBlock(long offset, Span<byte> part)
    {
        try
        {
            return _bad.Contains(offset / BlockBytes) ? 0 : file.Read(offset, part);
        }
        catch (IOException)
        {
            _bad.Add(offset / BlockBytes);
            return 0;
        }
    }
}
