namespace Netcd.Api.Wire;

/// <summary>How Go's generated decoder reads a field.</summary>
internal enum FieldKind : byte
{
    /// <summary>An integer of 64 bits.</summary>
    Varint,

    /// <summary>Any number but zero is true.</summary>
    Bool,

    /// <summary>Only the low 32 bits count. A list of them may be packed or not.</summary>
    Enum,

    /// <summary>Bytes or a string. As in etcd 3.5 and 3.6, strings need not be valid UTF-8.</summary>
    Bytes,

    /// <summary>A nested message.</summary>
    Message,
}
