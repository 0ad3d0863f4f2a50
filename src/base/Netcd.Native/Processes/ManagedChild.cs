using System.Diagnostics;

namespace Netcd.Native.Processes;

/// <summary>
/// The managed form of <see cref="ChildProcess"/>. Its arguments are text, and a signal that ends it looks like an exit
/// code.
/// </summary>
public static class ManagedChild
{
    /// <summary>Runs a command with our output, and returns a status like that of <c>waitpid</c>.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="environment">All of its variables, as NAME=VALUE.</param>
    /// <param name="hasInput">Whether it reads our input; otherwise it has none.</param>
    /// <exception cref="System.ComponentModel.Win32Exception">It could not be started.</exception>
    public static async Task<int> RunAsync(
        IReadOnlyList<string> command, IEnumerable<string> environment, bool hasInput)
    {
        var start = new ProcessStartInfo(command[0], command.Skip(1)) { RedirectStandardInput = !hasInput };
        start.Environment.Clear();
        foreach (var variable in environment)
        {
            // Some names of Windows begin with an equals sign.
            if (variable.Length > 0 && variable.IndexOf('=', 1) is > 0 and var end)
            {
                start.Environment[variable[..end]] = variable[(end + 1)..];
            }
        }

        using var child = Process.Start(start)!; // Only the shell may reuse a process.
        if (!hasInput)
        {
            child.StandardInput.Close();
        }

        await child.WaitForExitAsync().ConfigureAwait(false);

        // Windows has codes beyond a byte, which must not turn into success.
        return (child.ExitCode is >= 0 and <= byte.MaxValue ? child.ExitCode : byte.MaxValue) << 8;
    }
}
