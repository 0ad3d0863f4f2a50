using System.ComponentModel;
using System.Diagnostics;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Setup.Nodes;

namespace Netcd.Utl.Commands.Nodes;

/// <summary>Runs programs of the machine, such as <c>systemctl</c>, as steps of a plan.</summary>
internal sealed class SystemRunner(ProgramConsole console)
{
    /// <exception cref="NodeException">The machine lacks the program, so the plan cannot begin.</exception>
    public NodeStep Step(params string[] words)
    {
        _ = PathOf(words[0]);
        return new(
            $"Run {string.Join(' ', words.Select(ShellText.Quote))}", cancellation => RunAsync(words, cancellation));
    }

    /// <exception cref="NodeException">The program has failed.</exception>
    public async Task RunAsync(string[] words, CancellationToken cancellation)
    {
        using var process = Start(words);
        try
        {
            await process.WaitForExitAsync(cancellation);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }

        if (process.ExitCode != 0)
        {
            throw new NodeException($"{string.Join(' ', words)} has failed with the exit code {process.ExitCode}");
        }
    }

    private Process Start(string[] words)
    {
        try
        {
            return Process.Start(PathOf(words[0]), words[1..]);
        }
        catch (Win32Exception problem)
        {
            throw new NodeException($"cannot run {words[0]}: {problem.Message}");
        }
    }

    private string PathOf(string program) => console.FindProgram(program)
        ?? throw new NodeException($"this machine has no {program}. Nothing was changed");
}
