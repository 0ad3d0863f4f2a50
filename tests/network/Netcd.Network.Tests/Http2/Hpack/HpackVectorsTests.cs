using System.Text;
using Netcd.Http2.Hpack;

namespace Netcd.Http2.Tests.Hpack;

/// <summary>
/// The examples of RFC 7541 appendix C: bytes, fields, and the size of the dynamic table after each block.
/// </summary>
public class HpackVectorsTests
{
    private const string Cookie = "set-cookie=foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1";

    [Theory]
    [InlineData("C.2.1", "400a 6375 7374 6f6d 2d6b 6579 0d63 7573 746f 6d2d 6865 6164 6572", "custom-key=custom-header", 55)]
    [InlineData("C.2.2", "040c 2f73 616d 706c 652f 7061 7468", ":path=/sample/path", 0)]
    [InlineData("C.2.3", "1008 7061 7373 776f 7264 0673 6563 7265 74", "password=secret", 0)]
    [InlineData("C.2.4", "82", ":method=GET", 0)]
    public void Single_field_decodes_as_in_the_example(string name, string hex, string fields, int tableBytes)
    {
        var decoder = new HpackDecoder();
        Assert.Equal(fields, Decode(decoder, hex));
        Assert.True(tableBytes == decoder.Table.SizeBytes, name);
    }

    [Theory]
    [InlineData(
        "C.3 without Huffman",
        "8286 8441 0f77 7777 2e65 7861 6d70 6c65 2e63 6f6d",
        "8286 84be 5808 6e6f 2d63 6163 6865",
        "8287 85bf 400a 6375 7374 6f6d 2d6b 6579 0c63 7573 746f 6d2d 7661 6c75 65")]
    [InlineData(
        "C.4 with Huffman",
        "8286 8441 8cf1 e3c2 e5f2 3a6b a0ab 90f4 ff",
        "8286 84be 5886 a8eb 1064 9cbf",
        "8287 85bf 4088 25a8 49e9 5ba9 7d7f 8925 a849 e95b b8e8 b4bf")]
    public void Requests_decode_as_in_the_example(string name, string first, string second, string third)
    {
        var decoder = new HpackDecoder();
        Assert.Equal(":method=GET|:scheme=http|:path=/|:authority=www.example.com", Decode(decoder, first));
        Assert.Equal(57, decoder.Table.SizeBytes);
        Assert.Equal(
            ":method=GET|:scheme=http|:path=/|:authority=www.example.com|cache-control=no-cache", Decode(decoder, second));
        Assert.Equal(110, decoder.Table.SizeBytes);
        Assert.Equal(
            ":method=GET|:scheme=https|:path=/index.html|:authority=www.example.com|custom-key=custom-value",
            Decode(decoder, third));
        Assert.True(164 == decoder.Table.SizeBytes, name);
    }

    [Theory]
    [InlineData(
        "C.5 without Huffman",
        "4803 3330 3258 0770 7269 7661 7465 611d 4d6f 6e2c 2032 3120 4f63 7420 3230 3133 2032 303a 3133 3a32 3120 474d "
        + "546e 1768 7474 7073 3a2f 2f77 7777 2e65 7861 6d70 6c65 2e63 6f6d",
        "4803 3330 37c1 c0bf",
        "88c1 611d 4d6f 6e2c 2032 3120 4f63 7420 3230 3133 2032 303a 3133 3a32 3220 474d 54c0 5a04 677a 6970 7738 666f "
        + "6f3d 4153 444a 4b48 514b 425a 584f 5157 454f 5049 5541 5851 5745 4f49 553b 206d 6178 2d61 6765 3d33 3630 303b "
        + "2076 6572 7369 6f6e 3d31")]
    [InlineData(
        "C.6 with Huffman",
        "4882 6402 5885 aec3 771a 4b61 96d0 7abe 9410 54d4 44a8 2005 9504 0b81 66e0 82a6 2d1b ff6e 919d 29ad 1718 63c7 "
        + "8f0b 97c8 e9ae 82ae 43d3",
        "4883 640e ffc1 c0bf",
        "88c1 6196 d07a be94 1054 d444 a820 0595 040b 8166 e084 a62d 1bff c05a 839b d9ab 77ad 94e7 821d d7f2 e6c7 b335 "
        + "dfdf cd5b 3960 d5af 2708 7f36 72c1 ab27 0fb5 291f 9587 3160 65c0 03ed 4ee5 b106 3d50 07")]
    public void Responses_decode_as_in_the_example_with_evictions(
        string name, string first, string second, string third)
    {
        const string Rest = "cache-control=private|date=Mon, 21 Oct 2013 20:13:21 GMT|location=https://www.example.com";
        var decoder = new HpackDecoder();
        decoder.Table.SetCapacity(256);
        Assert.Equal($":status=302|{Rest}", Decode(decoder, first));
        Assert.Equal(222, decoder.Table.SizeBytes);
        Assert.Equal($":status=307|{Rest}", Decode(decoder, second));
        Assert.Equal(222, decoder.Table.SizeBytes);
        Assert.Equal(
            $":status=200|{Rest.Replace(":21 GMT", ":22 GMT", StringComparison.Ordinal)}|content-encoding=gzip|{Cookie}",
            Decode(decoder, third));
        Assert.True(215 == decoder.Table.SizeBytes, name);
    }

    internal static string Decode(HpackDecoder decoder, string hex)
    {
        var headers = new Http2Headers();
        headers.Reset(Http2Limits.HeaderListBytesMax);
        Assert.Null(decoder.Decode(Wire.Hex(hex), headers));
        return Text(headers);
    }

    internal static string Text(Http2Headers headers)
    {
        var fields = new List<string>();
        AddPseudo(fields, ":method", headers.Method);
        AddPseudo(fields, ":scheme", headers.Scheme);
        AddPseudo(fields, ":path", headers.Path);
        AddPseudo(fields, ":authority", headers.Authority);
        AddPseudo(fields, ":status", headers.Status);
        for (var i = 0; i < headers.Count; i++)
        {
            fields.Add($"{Encoding.Latin1.GetString(headers.Name(i))}={Encoding.Latin1.GetString(headers.Value(i))}");
        }

        return string.Join('|', fields);
    }

    private static void AddPseudo(List<string> fields, string name, ReadOnlySpan<byte> value)
    {
        if (value.Length > 0)
        {
            fields.Add($"{name}={Encoding.Latin1.GetString(value)}");
        }
    }
}
