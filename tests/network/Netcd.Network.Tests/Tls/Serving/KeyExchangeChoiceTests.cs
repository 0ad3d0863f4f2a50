using System.Buffers;
using System.Buffers.Binary;
using System.Security.Authentication;
using System.Security.Cryptography;
using Netcd.Tls.Serving;
using Netcd.Tls.Tests.Support;

namespace Netcd.Tls.Tests.Serving;

public sealed class KeyExchangeChoiceTests : IDisposable
{
    private const int P256 = 23, P384 = 24, P521 = 25, X25519 = 29;

    private readonly TlsFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(new[] { P384 },       new[] { P384, P521, P256, X25519 }, "retry with 29")]
    [InlineData(new[] { P384, P521 }, new[] { P384, P521, P256 },         "retry with 23")]
    [InlineData(new[] { P384 },       new[] { P384, P521 },               "24")]
    [InlineData(new[] { P256 },       new[] { P384, P256, X25519 },       "23")]
    [InlineData(new int[0],           new[] { P384 },                     "retry with 24")]
    public void A_client_is_asked_for_a_quicker_key_only_if_it_can_make_one(int[] sent, int[] supported, string chosen)
    {
        var answer = Answer(Hello([.. sent.SelectMany(Share)], supported));

        // The key share is the last extension. A retry has only its group, and a fixed "random" number.
        var hello = answer.AsSpan(5, BinaryPrimitives.ReadUInt16BigEndian(answer.AsSpan(3)));
        var isRetry = hello.Slice(6, 32).SequenceEqual(SHA256.HashData("HelloRetryRequest"u8));
        var share = hello[(44 + 6)..];
        Assert.Equal(51, BinaryPrimitives.ReadUInt16BigEndian(share));
        Assert.Equal(chosen, $"{(isRetry ? "retry with " : "")}{BinaryPrimitives.ReadUInt16BigEndian(share[4..])}");
    }

    [Theory]
    [InlineData("00")]
    [InlineData("0018ff")]
    [InlineData("0018ffff01")]
    public void Malformed_key_shares_are_refused(string shares) => Assert.Throws<AuthenticationException>(
        () => Answer(Hello(Convert.FromHexString(shares), [P384, P256, X25519])));

    private static byte[] Number(int value) => [(byte)(value >> 8), (byte)value];

    private static byte[] Sized(byte[] bytes) => [.. Number(bytes.Length), .. bytes];

    private static byte[] Share(int group)
    {
        using var key = ECDiffieHellman.Create(
            group == P256 ? ECCurve.NamedCurves.nistP256 : group == P384 ? ECCurve.NamedCurves.nistP384 : ECCurve.NamedCurves.nistP521);
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        return [.. Number(group), .. Sized([4, .. point.X!, .. point.Y!])];
    }

    private static byte[] Hello(byte[] shares, int[] groups)
    {
        byte[] extensions =
        [
            .. Number(43), .. Sized([2, 3, 4]), .. Number(13), .. Sized(Sized([4, 3, 8, 4])),
            .. Number(10), .. Sized(Sized([.. groups.SelectMany(Number)])), .. Number(51), .. Sized(Sized(shares)),
        ];
        byte[] hello = [3, 3, .. new byte[32], 0, .. Sized([0x13, 1]), 1, 0, .. Sized(extensions)];
        return [22, 3, 1, .. Sized([1, 0, .. Sized(hello)])];
    }

    private byte[] Answer(byte[] hello)
    {
        using var handshake = new ServerHandshake(_files.Serve());
        var output = new ArrayBufferWriter<byte>();
        handshake.Step(hello, out _, output);
        return output.WrittenSpan.ToArray();
    }
}
