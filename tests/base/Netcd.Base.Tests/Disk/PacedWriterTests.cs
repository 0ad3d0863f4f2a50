using Netcd.Disk.Background;
using Netcd.TestKit;

namespace Netcd.Disk.Tests;

public sealed class PacedWriterTests
{
    private const int Mebibyte = 1 << 20;

    [Theory]
    [InlineData(4099)]
    [InlineData(Mebibyte)]
    [InlineData((9 * Mebibyte) + 1)]
    public void Appends_of_any_size_arrive_whole_and_stay_a_few_megabytes_ahead_of_the_disk(int appendBytes)
    {
        using var directory = new TemporaryDirectory();
        using var file = new WatchedFile(RealDisk.Instance.Open(directory.File("paced"), DiskOpenMode.Create));
        var bytes = new byte[(20 * Mebibyte) + 5];
        new Random(1).NextBytes(bytes);
        var writer = new PacedWriter(file);

        foreach (var piece in bytes.Chunk(appendBytes))
        {
            writer.Append(piece);
            Assert.InRange(writer.Length - file.BegunBytes, 0, Mebibyte - 1);
            Assert.InRange(file.BegunBytes - file.AwaitedBytes, 0, 6 * Mebibyte);
        }

        Assert.True(bytes.AsSpan().SequenceEqual(File.ReadAllBytes(file.Path)));
    }

    // The kernel reports a failed write once, so the final sync would succeed.
    [Fact]
    public void A_failed_write_in_the_background_fails_the_append()
    {
        using var directory = new TemporaryDirectory();
        using var file = new WatchedFile(RealDisk.Instance.Open(directory.File("paced"), DiskOpenMode.Create), fails: true);

        Assert.Throws<IOException>(() => new PacedWriter(file).Append(new byte[7 * Mebibyte]));
    }

    private sealed class WatchedFile(IDiskFile file, bool fails = false) : IDiskFile
    {
        public long BegunBytes { get; private set; }

        public long AwaitedBytes { get; private set; }

        public string Path => file.Path;

        public long Length => file.Length;

        public void Write(long offset, ReadOnlySpan<byte> data) => file.Write(offset, data);

        public void BeginSync(long offset, long length)
        {
            Assert.Equal(BegunBytes, offset);
            file.BeginSync(offset, length);
            BegunBytes += length;
        }

        public void WaitForWrites(long offset, long length)
        {
            Assert.Equal(AwaitedBytes, offset);
            file.WaitForWrites(offset, length);
            AwaitedBytes += fails ? throw new IOException("input/output error") : length;
        }

        public void Dispose() => file.Dispose();

        public int Read(long offset, Span<byte> buffer) => throw new NotSupportedException();

        public void SetLength(long length) => throw new NotSupportedException();

        public void Allocate(long length) => throw new NotSupportedException();

        public void SyncData() => throw new NotSupportedException();

        public bool TryLock(DiskLock kind) => throw new NotSupportedException();

        public void Unlock(DiskLock kind) => throw new NotSupportedException();
    }
}
