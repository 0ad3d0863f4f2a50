namespace Netcd.Server.Loops.SlowRequests;

/// <summary>How one field of a message is formatted.</summary>
/// <param name="Number">The field's number.</param>
/// <param name="Name">The field's name in the .proto file.</param>
/// <param name="Kind">How the value is formatted.</param>
internal sealed record TextField(int Number, string Name, TextKind Kind)
{
    /// <summary>The fields of a message.</summary>
    public TextField[] Fields { get; init; } = [];

    /// <summary>The names of an enum's values from 0 on.</summary>
    public string[] Values { get; init; } = [];

    public bool IsRepeated { get; init; }

    /// <summary>Whether it is written even if it is zero: part of a oneof, or a field of proto2.</summary>
    public bool HasPresence { get; init; }
}

/// <summary>How the value of a field is formatted.</summary>
internal enum TextKind
{
    Signed,
    Unsigned,
    Bool,

    /// <summary>Bytes or a string, in quotes.</summary>
    Quoted,

    /// <summary>Only the number of bytes, because users' data is never logged.</summary>
    Length,
    Enum,
    Message,
}
