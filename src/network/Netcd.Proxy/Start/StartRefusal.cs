using Netcd.CommandLine;

namespace Netcd.Proxy.Start;

/// <summary>Prints errors that Go's subcommands report without cobra's <c>Error:</c> prefix.</summary>
internal static class StartRefusal
{
    /// <summary>Prints a line to standard error. The exit code is 1.</summary>
    public static ExitException Line(Invocation invocation, string line)
    {
        invocation.Console.WriteErrorLine(line);
        return new ExitException(ExitCodes.Error);
    }

    /// <summary>Prints a text to standard error without a line break. The exit code is 1.</summary>
    public static ExitException Bare(Invocation invocation, string words)
    {
        invocation.Console.WriteError(words);
        return new ExitException(ExitCodes.Error);
    }

    /// <summary>Prints a line to standard output. The exit code is 1.</summary>
    public static ExitException OutputLine(Invocation invocation, string line)
    {
        invocation.Console.WriteLine(line);
        return new ExitException(ExitCodes.Error);
    }

    /// <summary>Prints a line after the date and time, like Go's log.Fatal. The exit code is 1.</summary>
    public static ExitException Fatal(Invocation invocation, TimeProvider time, string line) =>
        Line(invocation, $"{time.GetLocalNow():yyyy/MM/dd HH:mm:ss} {line}");
}
