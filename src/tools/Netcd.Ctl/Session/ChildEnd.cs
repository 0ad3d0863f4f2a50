using Netcd.CommandLine;

namespace Netcd.Ctl.Session;

/// <summary>How a command ended: by itself, with an exit code, or by a signal.</summary>
/// <param name="status">The status that <c>waitpid</c> returned.</param>
internal readonly struct ChildEnd(int status)
{
    private const int SignalMask = 0x7f;
    private const int CoreFlag = 0x80;

    // In Go, the exit code for a signal is -1, which a shell shows as 255.
    private const int SignalExitCode = 255;

    private int Signal => status & SignalMask;

    /// <summary>The exit code for our own process.</summary>
    public int ExitCode => Signal != 0 ? SignalExitCode : (status >> 8) & 0xff;

    /// <summary>Describes in Go's words how the command ended.</summary>
    public override string ToString() =>
        Signal == 0 ? $"exit status {ExitCode}"
            : $"signal: {NameOf(Signal)}{((status & CoreFlag) != 0 ? " (core dumped)" : "")}";

    /// <summary>Ends the program with the same exit code, unless the command succeeded.</summary>
    /// <exception cref="ExitException">The command failed.</exception>
    public void ThrowIfFailed()
    {
        if (ExitCode != 0)
        {
            throw new ExitException(ExitCode, ToString());
        }
    }

    // The signal numbers of Linux.
    private static string NameOf(int signal) => signal switch
    {
        1 => "hangup",
        2 => "interrupt",
        3 => "quit",
        4 => "illegal instruction",
        5 => "trace/breakpoint trap",
        6 => "aborted",
        7 => "bus error",
        8 => "floating point exception",
        9 => "killed",
        10 => "user defined signal 1",
        11 => "segmentation fault",
        12 => "user defined signal 2",
        13 => "broken pipe",
        14 => "alarm clock",
        15 => "terminated",
        _ => $"signal {signal}",
    };
}
