using System.ComponentModel;
using System.Runtime.InteropServices;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.Native;
using Netcd.Native.Processes;

namespace Netcd.Ctl.Session;

/// <summary>Runs a command that the user gave, with our output, our environment and additional variables.</summary>
internal static class ChildCommand
{
    private const int NoSuchFile = 2;

    /// <summary>Runs the command and waits until it exits.</summary>
    /// <param name="console">Flushed before the command starts.</param>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="added">Variables to add to our environment.</param>
    /// <param name="oursWin">Whether our variables take precedence over added ones with the same name.</param>
    /// <param name="hasInput">Whether the command reads our input; if not, it has no input.</param>
    /// <exception cref="ExitException">The command could not be started. The text is Go's.</exception>
    public static async Task<ChildEnd> RunAsync(
        ProgramConsole console, IReadOnlyList<string> command, IEnumerable<(string Name, string Value)> added,
        bool oursWin, bool hasInput = false)
    {
        console.Flush();
        try
        {
            var environment = Environment(added, oursWin);
            return new ChildEnd(await (NativeCalls.AreOn
                ? SpawnAsync(command, environment, hasInput)
                : ManagedChild.RunAsync(command, environment, hasInput)));
        }
        catch (Win32Exception problem)
        {
            throw new ExitException(ExitCodes.Error, Text(command[0], problem));
        }
    }

    private static async Task<int> SpawnAsync(IReadOnlyList<string> command, List<string> environment, bool hasInput)
    {
        // A shell may start us with SIGCHLD ignored. We could not read the exit code then.
        using var ends = PosixSignalRegistration.Create(PosixSignal.SIGCHLD, static _ => { });
        var process = ChildProcess.Start(
            [.. command.Select(ArgumentBytes.Bytes)], environment.ConvertAll(ArgumentBytes.Bytes), hasInput);
        return await Task.Factory.StartNew(
            () => ChildProcess.Wait(process), CancellationToken.None, TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }

    private static List<string> Environment(IEnumerable<(string Name, string Value)> added, bool oursWin)
    {
        var ours = ArgumentBytes.VariablesOfProcess();
        var others = added.Where(pair => !oursWin || !ours.Any(variable => IsNamed(variable, pair.Name))).ToList();
        return
        [
            .. ours.Where(variable => !others.Any(pair => IsNamed(variable, pair.Name)))
                .Concat(others.Select(static pair => $"{pair.Name}={pair.Value}")),
        ];
    }

    private static bool IsNamed(string variable, string name) =>
        variable.Length > name.Length && variable[name.Length] == '='
        && variable.StartsWith(name, StringComparison.Ordinal);

    private static string Text(string program, Win32Exception problem) =>
        program.Contains('/') ? $"fork/exec {program}: {ReasonOf(problem)}"
            : problem.NativeErrorCode == NoSuchFile
                ? $"exec: {GoText.Quote(program)}: executable file not found in $PATH"
                : $"exec: {GoText.Quote(program)}: {ReasonOf(problem)}";

    // Go's error texts are those of libc in lower case.
    private static string ReasonOf(Win32Exception problem) =>
        Marshal.GetPInvokeErrorMessage(problem.NativeErrorCode).ToLowerInvariant();
}
