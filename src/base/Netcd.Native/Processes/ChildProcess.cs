using System.ComponentModel;
using System.Runtime.InteropServices;
using Netcd.Native.Signals;

namespace Netcd.Native.Processes;

/// <summary>
/// A child with our output. Its arguments and variables are bytes, and a signal that ends it is told from
/// an exit code: the framework's own class loses both.
/// </summary>
public static class ChildProcess
{
    // libc's structures for starting a process take less than 400 bytes; a signal set takes 128.
    private const int StructureBytes = 1024;
    private const int SignalSetBytes = 128;

    // POSIX_SPAWN_SETSIGDEF.
    private const short SetsDefaultSignals = 4;

    /// <summary>Starts the first of the arguments, which is looked for in PATH unless it has a slash.</summary>
    /// <param name="arguments">None of them holds a zero byte.</param>
    /// <param name="environment">All of its variables, as NAME=VALUE.</param>
    /// <param name="hasInput">Whether it reads our input; otherwise it has none.</param>
    /// <returns>Its process ID.</returns>
    /// <exception cref="Win32Exception">It could not be started.</exception>
    public static int Start(IReadOnlyList<byte[]> arguments, IReadOnlyList<byte[]> environment, bool hasInput = false)
    {
        var actions = new byte[StructureBytes];
        ThrowIf(LibC.CreateFileActions(actions));
        try
        {
            if (!hasInput)
            {
                ThrowIf(LibC.AddOpen(actions, 0, "/dev/null", LibC.OpenReadOnly, 0));
            }

            var (argumentText, argumentList) = ListOf(arguments);
            var (environmentText, environmentList) = ListOf(environment);
            var error = LibC.Spawn(
                out var process, [.. arguments[0], 0], actions, Attributes(), argumentList, environmentList);
            GC.KeepAlive(argumentText);
            GC.KeepAlive(environmentText);
            ThrowIf(error);
            return process;
        }
        finally
        {
            _ = LibC.DeleteFileActions(actions);
        }
    }

    /// <summary>Waits for a child to end.</summary>
    /// <returns>The status as reported by <c>waitpid</c>.</returns>
    /// <exception cref="Win32Exception">The process is not a child of this one.</exception>
    public static int Wait(int process)
    {
        int status;
        while (LibC.WaitFor(process, out status, 0) < 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (error != Errno.Interrupted)
            {
                throw new Win32Exception(error);
            }
        }

        return status;
    }

    // A child inherits ignored signals. The .NET runtime ignores SIGPIPE, without which `yes | head` does not end.
    private static byte[] Attributes()
    {
        var signals = new byte[SignalSetBytes];
        foreach (var number in IgnoredSignals.Numbers.Append(LibC.PipeSignal))
        {
            signals[(number - 1) / 8] |= (byte)(1 << ((number - 1) % 8));
        }

        var attributes = new byte[StructureBytes];
        ThrowIf(LibC.CreateSpawnAttributes(attributes));
        ThrowIf(LibC.SetDefaultSignals(attributes, signals));
        ThrowIf(LibC.SetSpawnFlags(attributes, SetsDefaultSignals));
        return attributes;
    }

    // Returns strings that end with a zero byte, and their addresses, ending with a null. The text must stay alive.
    private static (byte[] Text, nint[] List) ListOf(IReadOnlyList<byte[]> strings)
    {
        var text = GC.AllocateArray<byte>(strings.Sum(static part => part.Length + 1), pinned: true);
        var list = new nint[strings.Count + 1];
        var position = 0;
        for (var index = 0; index < strings.Count; index++)
        {
            list[index] = Marshal.UnsafeAddrOfPinnedArrayElement(text, position);
            strings[index].CopyTo(text, position);
            position += strings[index].Length + 1;
        }

        return (text, list);
    }

    private static void ThrowIf(int error)
    {
        if (error != 0)
        {
            throw new Win32Exception(error);
        }
    }
}
