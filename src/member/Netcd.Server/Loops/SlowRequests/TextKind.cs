namespace Netcd.Server.Loops.SlowRequests;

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
