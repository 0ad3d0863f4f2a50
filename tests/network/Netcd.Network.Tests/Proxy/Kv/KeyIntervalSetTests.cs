using Google.Protobuf;
using Netcd.Base;
using Netcd.Proxy.Kv;

namespace Netcd.Proxy.Tests.Kv;

public sealed class KeyIntervalSetTests
{
    [Fact]
    public void A_set_has_the_keys_of_its_intervals()
    {
        var random = new Prng(1);
        ByteString[] keys = [ByteString.Empty, .. Enumerable.Range(0, 12).Select(static i => ByteString.CopyFrom((byte)i))];
        var table = keys.ToDictionary(static key => key, static _ => 0);
        for (var round = 0; round < 5000; round++)
        {
            var intervals = Enumerable.Range(0, random.Next(6))
                .Select(_ => new KeyInterval(keys[random.Next(keys.Length)], keys[random.Next(keys.Length)])).ToList();
            Assert.Equal(
                keys.Where(key => intervals.Exists(interval => interval.Contains(key))).ToHashSet(),
                new KeyIntervalSet(intervals).KeysIn(table).ToHashSet());
        }
    }

    [Fact]
    public void The_search_for_a_key_is_logarithmic()
    {
        var set = new KeyIntervalSet(Enumerable.Range(0, 1 << 16).Select(static i => new KeyInterval(Key(i, "a"), Key(i, "c"))));
        var table = Enumerable.Range(0, ProxyLimits.LeasedKeysMax).ToDictionary(static i => Key(i, "b"));
        Assert.Equal(table.Count, set.KeysIn(table).Length);
        Assert.InRange(set.Steps, table.Count, 17 * table.Count);
    }

    private static ByteString Key(int number, string tail) => ByteString.CopyFromUtf8($"{number}/{tail}");
}
