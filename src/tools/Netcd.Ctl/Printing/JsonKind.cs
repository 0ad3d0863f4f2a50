namespace Netcd.Ctl.Printing;

/// <summary>How the value of a field is written.</summary>
internal enum JsonKind
{
    Number,

    /// <summary>A number that <c>--hex</c> may turn into hexadecimal text.</summary>
    Id,
    Signed,
    Bool,
    Bytes,

    /// <summary>The value of a key: the same as other bytes, but YAML shows the objects in it.</summary>
    Value,
    Text,
    Texts,
    One,
    Many,

    /// <summary>A transaction's responses, each wrapped in an object whose only member is Response.</summary>
    Responses,
}
