using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;

namespace Netcd.Tls.Certificates;

/// <summary>An elliptic curve that Go supports: y² = x³ - 3x + b, modulo a prime. Source: NIST SP 800-186.</summary>
internal sealed class NistCurve
{
    private static readonly NistCurve[] All =
    [
        new("1.3.132.0.33", Power(224) - Power(96) + 1, "b4050a850c04b3abf54132565044b0b7d7bfd8ba270b39432355ffb4"),
        new(
            "1.2.840.10045.3.1.7",
            Power(256) - Power(224) + Power(192) + Power(96) - 1,
            "5ac635d8aa3a93e7b3ebbd55769886bc651d06b0cc53b0f63bce3c3e27d2604b"),
        new(
            "1.3.132.0.34",
            Power(384) - Power(128) - Power(96) + Power(32) - 1,
            "b3312fa7e23ee7e4988e056be3f82d19181d9c6efe8141120314088f5013875ac656398d8a2ed19d2a85c8edd3ec2aef"),
        new(
            "1.3.132.0.35",
            Power(521) - 1,
            "051953eb9618e1c9a1f929a21a0b68540eea2da725b99b315f3b8b489918ef109e156193951ec7e937b1652c0bd3bb1bf07"
            + "3573df883d2c34f1ef451fd46b503f00"),
    ];

    private readonly BigInteger _prime;
    private readonly BigInteger _b;

    private NistCurve(string identifier, BigInteger prime, string b)
    {
        Identifier = identifier;
        _prime = prime;
        _b = BigInteger.Parse("0" + b, NumberStyles.HexNumber);
        NumberBytes = prime.GetByteCount(isUnsigned: true);
    }

    public string Identifier { get; }

    /// <summary>The length of a coordinate, and of a private key.</summary>
    public int NumberBytes { get; }

    public static NistCurve? Find(string identifier) => Array.Find(All, curve => curve.Identifier == identifier);

    /// <summary>Whether the bytes are a point of the curve in the uncompressed form: 4, x, y.</summary>
    public bool Contains(ReadOnlySpan<byte> point)
    {
        if (point.Length != 1 + (2 * NumberBytes) || point[0] != 4)
        {
            return false;
        }

        var x = new BigInteger(point.Slice(1, NumberBytes), isUnsigned: true, isBigEndian: true);
        var y = new BigInteger(point[^NumberBytes..], isUnsigned: true, isBigEndian: true);
        return x < _prime && y < _prime && (((x * x * x) - (3 * x) + _b - (y * y)) % _prime).IsZero;
    }

    /// <summary>Returns a point of the curve in the framework's form.</summary>
    public ECParameters ParametersOf(ReadOnlySpan<byte> point) => new()
    {
        Curve = ECCurve.CreateFromValue(Identifier),
        Q = new ECPoint { X = point.Slice(1, NumberBytes).ToArray(), Y = point[^NumberBytes..].ToArray() },
    };

    private static BigInteger Power(int exponent) => BigInteger.One << exponent;
}
