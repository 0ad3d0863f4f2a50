using System.Globalization;

namespace Netcd.Load.Comparison;

/// <summary>The CPU time and memory that a process has used, as counted by the kernel.</summary>
internal readonly record struct ServerUsage(double CpuSeconds, long PeakRssBytes, long RssBytes, long AnonymousBytes)
{
    public static ServerUsage Read(int processId)
    {
        var cpuSeconds = LoadSystemCalls.CpuSeconds(processId);
        var status = File.ReadAllLines($"/proc/{processId}/status");
        return new ServerUsage(cpuSeconds, Bytes("VmHWM:"), Bytes("VmRSS:"), Bytes("RssAnon:"));

        long Bytes(string name) => status.Where(line => line.StartsWith(name, StringComparison.Ordinal)).Sum(KiB);
    }

    private static long KiB(string line) =>
        long.Parse(line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture)
        * 1024;
}
