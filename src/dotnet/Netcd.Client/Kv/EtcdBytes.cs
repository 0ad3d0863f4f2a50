using System.Text;

namespace Netcd.Client;

/// <summary>
/// The bytes of a key or a value. Strings are encoded as UTF-8. Arrays are not copied, so they must not change
/// afterwards.
/// </summary>
/// <example>
/// <code>
/// await client.Kv.PutAsync("key", "value");
/// await client.Kv.PutAsync("key", new byte[] { 0, 1, 2 });
/// </code>
/// </example>
public readonly struct EtcdBytes : IEquatable<EtcdBytes>
{
    private readonly ByteString? _bytes;

    /// <summary>Wraps a <see cref="ByteString"/>.</summary>
    public EtcdBytes(ByteString bytes) => _bytes = bytes;

    /// <summary>No bytes.</summary>
    public static EtcdBytes Empty => default;

    /// <summary>One zero byte: the first possible key. As the end of a range, it means "no end".</summary>
    public static EtcdBytes Zero { get; } = new(ByteString.CopyFrom(0));

    /// <summary>The bytes in the form that messages use.</summary>
    public ByteString Bytes => _bytes ?? ByteString.Empty;

    /// <summary>The number of bytes.</summary>
    public int Length => Bytes.Length;

    /// <summary>Whether there are no bytes.</summary>
    public bool IsEmpty => Length == 0;

    /// <summary>Encodes a string as UTF-8.</summary>
    public static implicit operator EtcdBytes(string text) => FromString(text);

    /// <summary>Wraps an array without copying it.</summary>
    public static implicit operator EtcdBytes(byte[] bytes) => FromMemory(bytes);

    /// <summary>Wraps memory without copying it.</summary>
    public static implicit operator EtcdBytes(ReadOnlyMemory<byte> bytes) => FromMemory(bytes);

    /// <summary>Wraps the bytes of a message's field.</summary>
    public static implicit operator EtcdBytes(ByteString bytes) => new(bytes);

    /// <summary>Whether both values have the same bytes.</summary>
    public static bool operator ==(EtcdBytes left, EtcdBytes right) => left.Equals(right);

    /// <summary>Whether the values have different bytes.</summary>
    public static bool operator !=(EtcdBytes left, EtcdBytes right) => !left.Equals(right);

    /// <summary>Encodes a string as UTF-8.</summary>
    public static EtcdBytes FromString(string text) =>
        FromMemory(Encoding.UTF8.GetBytes(text));

    /// <summary>Wraps memory without copying it.</summary>
    public static EtcdBytes FromMemory(ReadOnlyMemory<byte> bytes) => new(UnsafeByteOperations.UnsafeWrap(bytes));

    /// <inheritdoc/>
    public bool Equals(EtcdBytes other) => Bytes.Equals(other.Bytes);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is EtcdBytes other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => Bytes.GetHashCode();

    /// <summary>Decodes the bytes as UTF-8.</summary>
    public override string ToString() => Bytes.ToStringUtf8();
}
