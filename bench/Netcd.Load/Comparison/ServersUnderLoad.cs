using Netcd.Load.Delays;

namespace Netcd.Load.Comparison;

/// <summary>The members of a cluster, one or several, which are measured together.</summary>
internal sealed class ServersUnderLoad : IDisposable
{
    private readonly List<ServerUnderLoad> _servers;
    private readonly List<DelayedLink> _links = [];

    private ServersUnderLoad(List<ServerUnderLoad> servers) => _servers = servers;

    /// <summary>The client URLs, separated by commas.</summary>
    public string Endpoints => string.Join(',', _servers.Select(server => server.Endpoint));

    public bool HoldReplacedFiles => _servers.Any(static server => server.HoldsReplacedFile);

    /// <summary>Time from the start of the first process to the ready line of the last one.</summary>
    public TimeSpan StartTime => _servers.Max(server => server.StartTime);

    /// <summary>The CPU time and memory that all members have used together.</summary>
    public ServerUsage Usage
    {
        get
        {
            var all = _servers.Select(server => server.Usage).ToList();
            return new ServerUsage(
                all.Sum(usage => usage.CpuSeconds), all.Sum(usage => usage.PeakRssBytes),
                all.Sum(usage => usage.RssBytes), all.Sum(usage => usage.AnonymousBytes));
        }
    }

    public static Task<ServersUnderLoad> StartAsync(
        string program, string dataDirectory, BenchCertificates? tls, int count, params string[] flags) =>
        StartAsync(program, dataDirectory, tls, count, ClusterDelays.None, flags);

    public static async Task<ServersUnderLoad> StartAsync(
        string program, string dataDirectory, BenchCertificates? tls, int count, ClusterDelays delays,
        params string[] flags)
    {
        Directory.CreateDirectory(dataDirectory);
        var servers = new List<ServerUnderLoad>();
        var all = new ServersUnderLoad(servers);
        var peers = Enumerable.Range(0, count).Select(_ => ServerUnderLoad.NewUrl(tls)).ToList();
        var cluster = string.Join(',', peers.Select((peer, index) => $"m{index + 1}={peer}"));
        try
        {
            for (var index = 0; index < count; index++)
            {
                var name = $"m{index + 1}";
                var (shown, listened) = (peers[index], peers[index]);
                if (delays.RoundTrip > TimeSpan.Zero)
                {
                    listened = ServerUnderLoad.NewUrl(tls);
                    all._links.Add(new DelayedLink(new Uri(shown).Port, new Uri(listened).Port, delays.RoundTrip / 2));
                }

                servers.Add(ServerUnderLoad.Launch(
                    delays.CommandOf(program, index), name, Path.Combine(dataDirectory, name), (listened, shown),
                    cluster, tls, flags));
            }

            await Task.WhenAll(servers.Select(server => server.WaitReadyAsync()));
            return all;
        }
        catch
        {
            all.Dispose();
            throw;
        }
    }

    public static async Task<ServersUnderLoad> StartBareAsync(string dataDirectory, BenchCertificates tls)
    {
        var file = Path.Combine(Directory.CreateDirectory(dataDirectory).FullName, "log");
        var server = ServerUnderLoad.LaunchBare(file, tls);
        await server.WaitReadyAsync();
        return new ServersUnderLoad([server]);
    }

    /// <summary>Kills a member with kill -9.</summary>
    public void Kill(int index) => _servers[index].Dispose();

    public void Dispose()
    {
        _servers.ForEach(server => server.Dispose());
        _links.ForEach(link => link.Dispose());
    }
}
