using Netcd.Client;
using Netcd.CommandLine;

namespace Netcd.Ctl.Session;

/// <summary>Reads values from a command's arguments and from standard input.</summary>
internal static class Arguments
{
    public static ExitException Bad(string message) => new(ExitCodes.BadArguments, message);

    public static EtcdBytes Key(string argument) => ArgumentBytes.Bytes(argument);

    /// <summary>Returns the rest of the input, without trimming it.</summary>
    public static byte[] Input(ProgramConsole console) => console.ReadToEnd();

    /// <summary>Returns the first word of the next line of the input; empty at the end of the input.</summary>
    public static string InputWord(ProgramConsole console) =>
        (console.ReadLine() ?? "").Split([' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries)
            .FirstOrDefault("");
}
