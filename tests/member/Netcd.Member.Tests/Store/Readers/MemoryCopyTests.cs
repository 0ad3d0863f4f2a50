using Netcd.Base;
using Netcd.Store.Readers;

namespace Netcd.Store.Tests;

public sealed class MemoryCopyTests
{
    [Theory]
    [InlineData(1200)]
    [InlineData(256 * 1024)]
    [InlineData((256 * 1024) + 1)]
    public void A_copy_allocates_what_it_counts(int length)
    {
        var (written, read) = (new byte[length], new byte[length]);
        new Prng(1).Fill(written);
        var space = new CopySpace(1 << 20);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var copy = space.TryMakeInMemory(length)!;
        copy.Write(written.AsSpan(0, 7));
        copy.Write(written.AsSpan(7));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, length, length + 16_384);
        Assert.Equal(length, space.MemoryBytes);
        copy.Read(0, read);
        Assert.Equal(written, read);
        copy.Dispose();
        Assert.Equal(0, space.MemoryBytes);
    }
}
