using System.Globalization;

namespace Netcd.Load.Comparison;

/// <summary>The CPU time and memory that a process has used, as counted by the kernel.</summary>
internal readonly record struct ServerUsage(double CpuSeconds, long PeakRssBytes, long RssBytes, long AnonymousBytes)
{
    // sysconf(_SC_CLK_TCK) is 100 on every Linux that .NET runs on.
    private const double ClockTicksPerSecond = 100;

    public static ServerUsage Read(int processId)
    {
        var stat = File.ReadAllText($"/proc/{processId}/stat");
        var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        var ticks = long.Parse(fields[11], CultureInfo.InvariantCulture)
            + long.Parse(fields[12], CultureInfo.InvariantCulture);
        var status = File.ReadAllLines($"/proc/{processId}/status");
        return new ServerUsage(ticks / ClockTicksPerSecond, Bytes("VmHWM:"), Bytes("VmRSS:"), Bytes("RssAnon:"));

        long Bytes(string name) => status.Where(line => line.StartsWith(name, StringComparison.Ordinal)).Sum(KiB);
    }

    private static long KiB(string line) =>
        long.Parse(line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture)
        * 1024;
}
