using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Netcd.CommandLine;

/// <summary>
/// Reads a password without showing it. Like etcd's tools, it turns the terminal's echo off and on again with stty. If
/// the input is not a terminal, it still prints the prompt, and reads a line.
/// </summary>
internal static class SecretPrompt
{
    public static string Ask(ProgramConsole? console, string prompt)
    {
        ArgumentNullException.ThrowIfNull(console);
        console.Write(prompt);
        console.Flush();
        var isTerminal = console.IsInputTerminal;
        if (OperatingSystem.IsWindows() && isTerminal)
        {
            var secret = ReadKeys();
            console.WriteLine();
            console.Flush();
            return secret;
        }

        // If the user interrupts the prompt, the terminal's echo is turned back on.
        using var interrupt = isTerminal ? RestoreAt(PosixSignal.SIGINT) : null;
        using var terminate = isTerminal ? RestoreAt(PosixSignal.SIGTERM) : null;
        if (isTerminal)
        {
            SetEcho("-echo");
        }

        try
        {
            return console.ReadLine()?.TrimEnd('\r') ?? "";
        }
        finally
        {
            if (isTerminal)
            {
                SetEcho("echo");
            }

            console.WriteLine();
            console.Flush();
        }
    }

    // Windows has no stty.
    private static string ReadKeys()
    {
        var text = "";
        while (Console.ReadKey(intercept: true) is { Key: not ConsoleKey.Enter } key)
        {
            text = key.Key == ConsoleKey.Backspace ? text[..Math.Max(0, text.Length - 1)]
                : key.KeyChar == 0 ? text
                : text + key.KeyChar;
        }

        return text;
    }

    private static PosixSignalRegistration RestoreAt(PosixSignal signal) =>
        PosixSignalRegistration.Create(signal, _ => SetEcho("echo"));

    private static void SetEcho(string mode)
    {
        try
        {
            using var stty = Process.Start(new ProcessStartInfo("/bin/stty", mode) { UseShellExecute = false });
            stty?.WaitForExit();
        }
        catch (System.ComponentModel.Win32Exception problem)
        {
            var turn = mode == "echo" ? "on" : "off";
            throw new ExitException(
                ExitCodes.Error, $"failed turning {turn} console echo for password entry:\n\t{problem.Message}");
        }
    }
}
