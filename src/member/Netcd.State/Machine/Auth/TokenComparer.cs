using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Netcd.Base;

namespace Netcd.State.Machine.Auth;

/// <summary>
/// Compares tokens by content, and allows lookups by span. The time that a comparison takes does not reveal where they
/// differ.
/// </summary>
public sealed class TokenComparer
    : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
{
    public static readonly TokenComparer Instance = new();

    public bool Equals(byte[]? x, byte[]? y) => CryptographicOperations.FixedTimeEquals(x, y);

    public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) =>
        CryptographicOperations.FixedTimeEquals(alternate, other);

    public int GetHashCode([DisallowNull] byte[] obj) => GetHashCode(obj.AsSpan());

    public int GetHashCode(ReadOnlySpan<byte> alternate) => KeyComparer.Instance.GetHashCode(alternate);

    public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
}
