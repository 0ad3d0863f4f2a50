namespace Netcd.CommandLine;

/// <summary>The operator's agreement to a plan that a command has printed.</summary>
public static class Consent
{
    public const string Flag = "yes";

    public static bool CanAsk(ProgramConsole console) => console.IsInputTerminal && console.IsOutputTerminal;

    /// <summary>Asks, if somebody at a terminal has seen the plan.</summary>
    public static bool Ask(ProgramConsole console)
    {
        if (!CanAsk(console))
        {
            return false;
        }

        console.Write("Carry out this plan? [y/N] ");
        console.Flush();
        return console.ReadTerminatedLine()?.Trim().ToLowerInvariant() is "y" or "yes";
    }

    /// <summary>Without <c>--yes</c> or the answer, ends the command with an error, so that a script stops.</summary>
    public static void Require(Invocation invocation)
    {
        if (!invocation.Bool(Flag) && !Ask(invocation.Console))
        {
            throw new ExitException(ExitCodes.Error, $"nothing was changed. To carry out this plan, add --{Flag}");
        }

        invocation.Console.Flush();
    }
}
