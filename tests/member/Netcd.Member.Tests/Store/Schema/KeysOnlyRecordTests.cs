using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;

namespace Netcd.Store.Tests;

public sealed class KeysOnlyRecordTests
{
    private static readonly int[] Lengths = [0, 1, 127, 128, 16_384];
    private static readonly long[] Numbers = [0, 1, 127, 128, long.MaxValue, -1];

    [Fact]
    public void A_record_without_its_value_is_that_of_an_empty_value()
    {
        var random = new Prng(1);
        for (var i = 0; i < 3000; i++)
        {
            var (key, value) = (new byte[Pick(random, Lengths[1..])], new byte[Pick(random, Lengths)]);
            random.Fill(key);
            random.Fill(value);
            var version = new KeyVersion(Pick(random, Numbers), Pick(random, Numbers), Pick(random, Numbers));
            var lease = new LeaseId(Pick(random, Numbers));

            var parts = KeysOnlyRecord.Of(Encode(key, value, version, lease));

            Assert.Equal(Encode(key, [], version, lease), (byte[])[.. parts.Before, .. parts.After]);
        }
    }

    [Theory]
    [InlineData("3007" + "0a016b" + "2a0176" + "2001", "3007" + "0a016b" + "2001")]
    [InlineData("0a016b" + "2a00" + "3007", "0a016b" + "3007")]
    [InlineData("0a016b" + "2a810076" + "3007", "0a016b" + "3007")]
    public void The_value_is_found_in_unusual_encodings(string stored, string expected)
    {
        var parts = KeysOnlyRecord.Of(Convert.FromHexString(stored));

        Assert.Equal(expected, Convert.ToHexStringLower([.. parts.Before, .. parts.After]));
    }

    [Theory]
    [InlineData("0a016b" + "2a0276")]
    [InlineData("0a7f" + "2a0176")]
    public void A_length_beyond_the_record_is_refused(string stored) =>
        Assert.Throws<ProtoException>(() => KeysOnlyRecord.Of(Convert.FromHexString(stored)).Length);

    private static T Pick<T>(Prng random, T[] choices) => choices[random.Next(choices.Length)];

    private static byte[] Encode(byte[] key, byte[] value, KeyVersion version, LeaseId lease)
    {
        var stored = new byte[StoredKeyValue.SizeOf(key.Length, value.Length, version, lease)];
        StoredKeyValue.Write(stored, key, value, version, lease);
        return stored;
    }
}
