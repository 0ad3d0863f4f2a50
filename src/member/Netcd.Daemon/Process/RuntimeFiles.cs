using System.Globalization;

namespace Netcd.Daemon.Process;

/// <summary>
/// The sockets and pipes that the runtime creates in the temporary directory for diagnostics. The runtime removes them
/// when the program returns, but not when a signal ends the process.
/// </summary>
internal static class RuntimeFiles
{
    public static void Remove()
    {
        var directory = Environment.GetEnvironmentVariable("TMPDIR") is { Length: > 0 } given ? given : "/tmp";
        try
        {
            // A process in another container may have the same ID, but it cannot have started at exactly the same time.
            var process = $"{Environment.ProcessId}-{StartTime()}-";
            foreach (var name in new[]
            {
                $"dotnet-diagnostic-{process}socket", $"clr-debug-pipe-{process}in", $"clr-debug-pipe-{process}out",
            })
            {
                File.Delete(Path.Combine(directory, name));
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // There is no /proc, or the directory is read-only. This must not prevent the process from ending.
        }
    }

    // Returns the start time in the kernel's clock ticks. The format is "8 (name with spaces) S 1 ...", and the time is
    // the 20th field after the name.
    private static ulong StartTime()
    {
        var stat = File.ReadAllText("/proc/self/stat");
        return ulong.Parse(stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[19], CultureInfo.InvariantCulture);
    }
}
