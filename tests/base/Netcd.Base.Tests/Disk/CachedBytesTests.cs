using Netcd.Base;
using Netcd.TestKit;

namespace Netcd.Disk.Tests;

public sealed class CachedBytesTests
{
    [Fact]
    public void The_device_gives_any_range_of_a_real_file_and_a_rewrite_changes_nothing()
    {
        using var folder = new TemporaryDirectory();
        var (prng, bytes) = (new Prng(1), new byte[(5 << 20) + 123]);
        prng.Fill(bytes);
        File.WriteAllBytes(folder.File("a"), bytes);
        using var file = RealDisk.Instance.Open(folder.File("a"), DiskOpenMode.ReadWrite);
        for (var round = 0; round < 60; round++)
        {
            var (offset, buffer) = (bytes.Length - prng.Next(1, 5 << prng.Next(21)), new byte[prng.Next(1, 3 << prng.Next(21))]);
            var expected = bytes.AsSpan(offset, Math.Min(buffer.Length, bytes.Length - offset));

            CachedBytes.Rewrite(file, offset, expected.Length);

            Assert.True(expected.SequenceEqual(buffer.AsSpan(0, CachedBytes.ReadDevice(file, offset, buffer))), $"{offset}+{buffer.Length}");
            Assert.Equal(bytes.Length, file.Length);
        }
    }
}
