using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Netcd.TestRunner;

/// <summary>The processes that tests have started, and whose parent has exited.</summary>
internal static class Orphans
{
    private const int SetChildSubreaper = 36;
    private const int NoHang = 1;

    // A process that was told to stop may need a moment. If it is still there afterwards, the tests forgot to stop it.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    /// <summary>Makes them children of this process from now on.</summary>
    public static void Adopt()
    {
        if (Prctl(SetChildSubreaper, 1, 0, 0, 0) != 0)
        {
            throw new InvalidOperationException("this kernel cannot report the processes that tests leave running");
        }
    }

    /// <summary>Removes those that have exited, and returns the others.</summary>
    /// <param name="except">A child for which the runtime waits.</param>
    public static List<int> Reap(int except = 0)
    {
        // The kernel gives orphans to the first thread. Those of a child that we remove may be missing from the list.
        var children = File.ReadAllText($"/proc/self/task/{Environment.ProcessId}/children")
            .Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(id => int.Parse(id, CultureInfo.InvariantCulture))
            .Where(id => id != except).ToList();
        return children.RemoveAll(id => WaitPid(id, 0, NoHang) == id) > 0 ? Reap(except) : children;
    }

    /// <summary>Kills them and their descendants. Returns their IDs and command lines.</summary>
    public static async Task<IEnumerable<string>> EndAsync()
    {
        var clock = Stopwatch.StartNew();
        var ended = new SortedDictionary<int, string>();
        while (Reap() is [_, ..] running)
        {
            foreach (var id in clock.Elapsed < Grace ? [] : running)
            {
                ended.TryAdd(id, $"{id} {(await File.ReadAllTextAsync($"/proc/{id}/cmdline")).Replace('\0', ' ').Trim()}");
                using var process = Process.GetProcessById(id);
                process.Kill();
            }

            await Task.Delay(50);
        }

        return ended.Values;
    }

    [DllImport("libc", EntryPoint = "prctl")]
    private static extern int Prctl(int option, nint second, nint third, nint fourth, nint fifth);

    [DllImport("libc", EntryPoint = "waitpid")]
    private static extern int WaitPid(int id, nint status, int options);
}
