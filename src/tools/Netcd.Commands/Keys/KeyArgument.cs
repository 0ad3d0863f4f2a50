using Netcd.CommandLine;

namespace Netcd.Commands.Keys;

/// <summary>Reads the key or prefix from a command's arguments.</summary>
internal static class KeyArgument
{
    public static ReadOnlyMemory<byte> Optional(Invocation invocation) => invocation.Arguments.Count switch
    {
        0 => default(ReadOnlyMemory<byte>),
        1 => ArgumentBytes.Bytes(invocation.Arguments[0]),
        _ => throw new ExitException(
            ExitCodes.BadArguments, $"{invocation.Command.Name} takes one prefix, got {invocation.Arguments.Count}"),
    };

    public static ReadOnlyMemory<byte> Required(Invocation invocation) =>
        invocation.Arguments is [{ Length: > 0 } key]
            ? ArgumentBytes.Bytes(key)
            : throw new ExitException(ExitCodes.BadArguments, $"{invocation.Command.Name} needs one key as argument");
}
