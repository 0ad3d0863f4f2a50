using System.Runtime.CompilerServices;
using Netcd.Base.Buffers;
using Netcd.Daemon.Process;
using Netcd.Network.Tests;
using Netcd.TestKit;

namespace Netcd.Daemon.Tests.Process;

[Collection(AloneCollection.Name)]
public sealed class MemoryReturnTests
{
    [Fact]
    public void Memory_is_collected_within_a_minute_after_a_peak()
    {
        var time = new ManualTime();
        using var memory = new MemoryReturn(time, TimeSpan.MaxValue);
        for (var peak = 0; peak < 3; peak++)
        {
            var garbage = MakeGarbage();
            time.Advance(TimeSpan.FromMinutes(4));
            Assert.False(garbage.IsAlive);
        }
    }

    [Fact]
    public void A_busy_member_is_not_stopped_again_by_a_long_collection()
    {
        var time = new ManualTime();
        using var memory = new MemoryReturn(time, TimeSpan.Zero);
        time.Advance(TimeSpan.FromMinutes(1));
        var collections = memory.Collections;
        for (var piece = 0; piece < 7; piece++)
        {
            MakeGarbage();
        }

        time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal((1, 1), (collections, memory.Collections));
    }

    [Fact]
    public void One_collection_frees_all_long_arrays_of_the_pool_and_one_in_use_can_still_be_returned()
    {
        var time = new ManualTime();
        using var memory = new MemoryReturn(time, TimeSpan.MaxValue);
        var inUse = Pool.Rent<long>(100_000);
        WeakReference[] idle = [.. FillPool<byte>(65_537), .. FillPool<long>(4097)];
        time.Advance(TimeSpan.FromMinutes(1));

        Assert.DoesNotContain(idle, array => array.IsAlive);
        Pool.Return(inUse);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static List<WeakReference> FillPool<T>(int length)
    {
        var arrays = Enumerable.Range(0, 20).Select(_ => Pool.Rent<T>(length)).ToList();
        arrays.ForEach(array => Pool.Return(array));
        return arrays.ConvertAll(array => new WeakReference(array));
    }

    // Too large for the youngest generation, so that only a full collection frees it. Not inlined, so that no local
    // variable keeps it alive.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference MakeGarbage() => new(new byte[10 << 20]);
}
