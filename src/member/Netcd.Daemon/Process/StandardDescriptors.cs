using Microsoft.Win32.SafeHandles;
using Netcd.Native.Processes;

namespace Netcd.Daemon.Process;

/// <summary>
/// Opens standard streams that were closed when the process started, as Go's runtime does. Otherwise data files and
/// sockets would get their descriptors, and log lines would be written to them.
/// </summary>
internal static class StandardDescriptors
{
    private const string Null = "/dev/null";
    private const int LastStandard = 2;

    // Kept open as long as the process runs.
    private static readonly List<SafeFileHandle> Kept = [];

    public static void Open()
    {
        try
        {
            if (Enumerable.Range(0, LastStandard + 1).Where(IsOfRuntime).ToArray() is { Length: > 0 } taken)
            {
                // Opening throws only if the system refuses it.
                using var nothing = File.OpenHandle(
                    Null, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
                ProgramRestart.WithDescriptors((int)nothing.DangerousGetHandle(), taken);
                return;
            }

            while (!AreAllOpen())
            {
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // There is no such device. Usually all streams are open anyway.
        }
    }

    // The runtime opens its own pipes before any of our code runs. They have the close-on-exec flag. An inherited
    // descriptor cannot have it, because it would have been closed when this program was started.
    private static bool IsOfRuntime(int descriptor)
    {
        const string Name = "flags:";
        const int CloseOnExec = 0x80000;
        var file = $"/proc/self/fdinfo/{descriptor}";
        if (!File.Exists(file))
        {
            return false;
        }

        var flags = File.ReadLines(file).First(static line => line.StartsWith(Name, StringComparison.Ordinal));
        return (Convert.ToInt32(flags[Name.Length..].Trim(), 8) & CloseOnExec) != 0;
    }

    private static bool AreAllOpen()
    {
        // The system uses the lowest free descriptor.
        var handle = File.OpenHandle(
            Null, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        if (handle.DangerousGetHandle() > LastStandard)
        {
            handle.Dispose();
            return true;
        }

        Kept.Add(handle);
        return false;
    }
}
