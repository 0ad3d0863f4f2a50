using System.Text;

namespace Netcd.Setup.Nodes;

/// <summary>Reads how running members were started, from <c>/proc</c>.</summary>
internal static class MemberProcesses
{
    private const string Program = "etcd";

    /// <summary>Returns the first process of this container, if that is a member.</summary>
    public static ProgramStart? OfContainer(NodeFiles files) => Read(files, "/proc/1");

    /// <summary>Returns the members of this user that have the same files and the same network as we do.</summary>
    public static IEnumerable<ProgramStart> OfUser(NodeFiles files)
    {
        string? Owner(string process) => Texts(files, $"{process}/status", '\n')
            .FirstOrDefault(static line => line.StartsWith("Uid:", StringComparison.Ordinal));
        bool Shares(string process, string space) => files.ReadLink($"{process}/ns/{space}") is { } link
            && link == files.ReadLink($"/proc/self/ns/{space}");
        return from process in files.List("/proc")
               where char.IsAsciiDigit(process[^1])
               let start = Read(files, process)
               where start is not null && Shares(process, "mnt") && Shares(process, "net")
                   && Owner(process) == Owner("/proc/self")
               select start;
    }

    private static ProgramStart? Read(NodeFiles files, string process)
    {
        if (Texts(files, $"{process}/cmdline", '\0') is not [var name, .. var arguments]
            || Path.GetFileName(name) != Program)
        {
            return null;
        }

        var variables = Texts(files, $"{process}/environ", '\0').Select(static one => one.Split('=', 2))
            .Where(static one => one.Length == 2).DistinctBy(static one => one[0])
            .ToDictionary(static one => one[0], static one => one[1], StringComparer.Ordinal);
        return new ProgramStart(arguments, variables) { WorkingDirectory = files.ReadLink($"{process}/cwd") ?? "/" };
    }

    // A process may end at any time, or be another user's.
    private static string[] Texts(NodeFiles files, string path, char end)
    {
        try
        {
            return Encoding.UTF8.GetString(files.Read(path) ?? []).TrimEnd(end).Split(end);
        }
        catch (NodeException)
        {
            return [];
        }
    }
}
