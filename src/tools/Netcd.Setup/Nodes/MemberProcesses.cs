using System.Globalization;
using System.Text;
using Netcd.Disk.Unsafe;

namespace Netcd.Setup.Nodes;

/// <summary>Reads how running members were started, from <c>/proc</c>.</summary>
public static class MemberProcesses
{
    private const string Program = "etcd";

    /// <summary>Returns the first process of this container, if that is a member.</summary>
    internal static ProgramStart? OfContainer(NodeFiles files) => Read(files, "/proc/1");

    /// <summary>Returns the members of this user that have the same files and the same network as we do.</summary>
    internal static IEnumerable<ProgramStart> OfUser(NodeFiles files)
    {
        string? Owner(string process) => Texts(files, $"{process}/status", '\n')
            .FirstOrDefault(static line => line.StartsWith("Uid:", StringComparison.Ordinal));
        return from one in InNetwork(files)
               where Shares(files, one.Path, "mnt") && Owner(one.Path) == Owner("/proc/self")
               select one.Start;
    }

    /// <summary>Returns the IDs of the processes that run a member. One may still be starting, or be ending.</summary>
    /// <exception cref="NodeException">Another etcd has its peer port, or its process has other files.</exception>
    public static IReadOnlyList<int> Of(NodeMember member, NodeFiles files)
    {
        var (found, data) = (new List<int>(), member.Settings.Start.Inside(member.DataFlag));
        foreach (var (path, start) in InNetwork(files))
        {
            if (TryRead(member, start, files) is not { } running || !running.SharesPeerPortWith(member))
            {
                continue;
            }

            // Its container may have another directory at the same path.
            var id = int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture);
            if (start.Inside(running.DataFlag) != data || !running.PeerListeners.SequenceEqual(member.PeerListeners)
                || (!Shares(files, path, "mnt") && FileIdentity.Differ($"{path}/root{data}", member.DataDirectory)))
            {
                throw new NodeException(
                    $"process {id} is an etcd at the peer port of {member}, but with other files or settings than "
                    + $"{member.Source} has. Stop it in the way in which it was started");
            }

            found.Add(id);
        }

        return found;
    }

    /// <summary>Whether a signal or a debugger has stopped the process.</summary>
    public static bool IsSuspended(int id, NodeFiles files) =>
        Texts(files, $"/proc/{id}/stat", ')') is [_, .., [' ', 'T' or 't', ..]];

    /// <summary>Returns the processes that listen at the member's URLs, as far as this user may see them.</summary>
    public static IEnumerable<(Uri Url, string Id, string Program)> AtPorts(NodeMember member, NodeFiles files)
    {
        var urls = member.Settings.UrlsOf("listen-client-urls", NodeAccess.UsualUrl).Concat(member.PeerListeners)
            .Concat(member.Settings.UrlsOf("listen-metrics-urls"))
            .Concat(member.Settings.UrlsOf("listen-client-http-urls"));
        var sockets = urls.SelectMany(url => files.SocketsAt(url).Select(inode => (Url: url, Inode: inode)))
            .ToLookup(static one => $"socket:[{one.Inode}]", static one => one.Url, StringComparer.Ordinal);
        return from process in sockets.Count == 0 ? [] : files.List("/proc")
               where Path.GetFileName(process).All(char.IsAsciiDigit)
               from descriptor in Descriptors(files, process)
               from url in sockets[files.ReadLink(descriptor) ?? ""]
               select (url, Path.GetFileName(process), Texts(files, $"{process}/comm", '\n').FirstOrDefault(""));
    }

    private static IReadOnlyList<string> Descriptors(NodeFiles files, string process)
    {
        try
        {
            return files.List($"{process}/fd");
        }
        catch (NodeException)
        {
            return [];
        }
    }

    // A proxy or a gateway has no flags of a member.
    private static NodeMember? TryRead(NodeMember member, ProgramStart start, NodeFiles files)
    {
        try
        {
            return start.Arguments is [[not '-', ..], ..]
                ? null
                : member with { Settings = MemberFlags.Read(start, files) };
        }
        catch (NodeException)
        {
            return null;
        }
    }

    private static bool Shares(NodeFiles files, string process, string space) =>
        files.ReadLink($"{process}/ns/{space}") is { } link && link == files.ReadLink($"/proc/self/ns/{space}");

    private static IEnumerable<(string Path, ProgramStart Start)> InNetwork(NodeFiles files) =>
        from process in files.List("/proc")
        where Path.GetFileName(process).All(char.IsAsciiDigit)
        let start = Read(files, process)
        where start is not null && Shares(files, process, "net")
        select (process, start);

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

        // A process that has just ended shows neither its directory nor its variables.
        return files.ReadLink($"{process}/cwd") is var folder && (folder is not null || process == "/proc/1")
            ? new ProgramStart(arguments, variables) { WorkingDirectory = folder ?? "/" }
            : null;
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
