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

    /// <summary>Any bytes.</summary>
    Bytes,

    /// <summary>Text. Each method decides whether it must be UTF-8: old names and passwords need not be.</summary>
    String,

    /// <summary>A nested message.</summary>
    Message,
}
