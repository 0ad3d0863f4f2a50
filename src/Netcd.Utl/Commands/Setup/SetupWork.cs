using Netcd.CommandLine;
using Netcd.CommandLine.Start;
using Netcd.Setup;

namespace Netcd.Utl.Commands.Setup;

/// <summary>What <c>init</c> and the commands of <c>certs</c> share.</summary>
internal static class SetupWork
{
    private const string Days = "days";
    private const int UsualDays = 365;
    private const int DaysMax = 36500;

    public static void AddValidity(Command command) => command.Flags.Int(
        Days, UsualDays, "How many days new certificates are valid, but no longer than their CA (10 years)");

    public static TimeSpan Validity(Invocation invocation) => invocation.Number(Days) is > 0 and <= DaysMax and var days
        ? TimeSpan.FromDays(days)
        : throw new ExitException(ExitCodes.BadArguments, $"--{Days} must be from 1 to {DaysMax}");

    /// <summary>Returns the absolute path in a flag.</summary>
    public static string Folder(Invocation invocation, string flag) => invocation.Text(flag) switch
    {
        "" => throw new ExitException(ExitCodes.BadArguments, $"--{flag} must name a folder"),

        // A shell leaves the tilde after "=" alone.
        ['~', '/', .. var rest] when invocation.Console.Environment.GetValueOrDefault("HOME") is ['/', ..] home =>
            Path.TrimEndingDirectorySeparator(Path.GetFullPath(Path.Join(home, rest))),
        var path => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)),
    };

    /// <summary>Runs the body of a command, and ends the program with an error if it is refused or fails.</summary>
    public static async Task RunAsync(Func<Task> body)
    {
        OpenSsl.Require();
        try
        {
            await body();
        }
        catch (Exception problem) when (problem is SetupException or IOException or UnauthorizedAccessException)
        {
            throw new ExitException(ExitCodes.Error, problem.Message);
        }
    }

    public static Task RunAsync(Action body) => RunAsync(() =>
    {
        body();
        return Task.CompletedTask;
    });

    /// <summary>Prints a sentence, and below it the commands to which it refers.</summary>
    public static void Print(this ProgramConsole console, string sentence, params IEnumerable<string> commands)
    {
        console.WriteLine();
        console.WriteLine(sentence);
        foreach (var command in commands)
        {
            console.WriteLine($"  {command}");
        }
    }
}
