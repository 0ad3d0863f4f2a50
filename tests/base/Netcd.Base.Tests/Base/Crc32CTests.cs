using System.Text;

namespace Netcd.Base.Tests;

public sealed class Crc32CTests
{
    // Check value of the Castagnoli polynomial, RFC 3720 appendix B.4 and the usual "123456789".
    [Fact]
    public void Checksums_match_published_values()
    {
        Assert.Equal(0xE3069283u, Crc32C.Update(0, Encoding.ASCII.GetBytes("123456789")));
        Assert.Equal(0x8A9136AAu, Crc32C.Update(0, new byte[32]));
        Assert.Equal(0u, Crc32C.Update(0, []));
    }

    [Fact]
    public void Long_data_has_the_same_checksum_as_its_bytes_one_by_one()
    {
        var data = new byte[7000];
        new Prng(2).Fill(data);
        var expected = 0x1234_5678u;
        for (var length = 1; length <= data.Length; length++)
        {
            expected = Crc32C.Update(expected, data.AsSpan(length - 1, 1));
            Assert.Equal(expected, Crc32C.Update(0x1234_5678u, data.AsSpan(0, length)));
        }
    }

    [Fact]
    public void Checksum_does_not_depend_on_where_the_data_is_split()
    {
        var data = new byte[100];
        new Prng(1).Fill(data);
        var whole = Crc32C.Update(0, data);
        for (var cut = 0; cut <= data.Length; cut++)
        {
            Assert.Equal(whole, Crc32C.Update(Crc32C.Update(0, data.AsSpan(0, cut)), data.AsSpan(cut)));
        }
    }
}
