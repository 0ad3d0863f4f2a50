using System.ComponentModel;
using System.Net;
using Netcd.Base;

namespace Netcd.Daemon.Flags;

/// <summary>
/// A member that listens on 0.0.0.0 advertises the machine's address instead of the default URL, which others cannot
/// reach. Source: UpdateDefaultClusterFromName in etcd's server/embed/config.go.
/// </summary>
internal static class DefaultHost
{
    /// <param name="values">The validated flags. The advertised URLs are replaced in them.</param>
    /// <param name="find">Returns the machine's address, or null. It is called only if the address is needed.</param>
    /// <param name="notes">Receives the result for the log.</param>
    public static void Advertise(FlagValues values, Func<IPAddress?> find, List<StartNote> notes)
    {
        // The advertised URL must stay the one that the user's initial cluster has for this member.
        var isListed = values.IsGiven("initial-cluster")
            && values.Words("initial-cluster").Contains($"{values.Text("name")}={FlagDefaults.PeerUrl}");
        var peerPort = isListed ? null : PortOf(values, "listen-peer-urls", "initial-advertise-peer-urls");
        var clientPort = PortOf(values, "listen-client-urls", "advertise-client-urls");
        if ((peerPort ?? clientPort) is null || Find(find, notes) is not { } host)
        {
            return;
        }

        notes.Add(new StartNote(
            LogLevel.Information, "detected default host for advertise", [new("host", host.ToString())]));
        Replace(values, "initial-advertise-peer-urls", host, peerPort);
        Replace(values, "advertise-client-urls", host, clientPort);
    }

    // Returns null if the advertised URL stays. As in etcd, the default also counts if the user has written it out.
    private static int? PortOf(FlagValues values, string listen, string advertise) =>
        values.Text(advertise) == FlagTable.Find(advertise)?.Default
        && values.Urls(listen) is [{ Host: "0.0.0.0", IsUnix: false } first, ..]
            ? first.Port
            : null;

    private static IPAddress? Find(Func<IPAddress?> find, List<StartNote> notes)
    {
        var reason = "could not find default route";
        try
        {
            if (find() is { } host)
            {
                return host;
            }
        }
        catch (Win32Exception problem)
        {
            reason = problem.Message;
        }

        notes.Add(new StartNote(LogLevel.Information, "failed to detect default host", [new("error", reason)]));
        return null;
    }

    // etcd keeps the default's scheme, whatever that of the listener is.
    private static void Replace(FlagValues values, string name, IPAddress host, int? port)
    {
        if (port is { } number && FlagTable.Find(name) is { } flag)
        {
            values.Set(flag, $"http://{new IPEndPoint(host, number)}");
        }
    }
}
