using System.Globalization;
using System.Net;

namespace Netcd.Client.Endpoints;

/// <summary>The settings of resolv.conf, read by the rules of Go's resolver.</summary>
internal sealed record ResolverSettings
{
    private const string SystemFile = "/etc/resolv.conf";
    private const int ServerPort = 53;
    private const int ServersMax = 3;
    private const int DotsMax = 15;
    private const int TimeoutSecondsMax = 3600;

    public IReadOnlyList<IPEndPoint> Servers { get; init; } = [];

    /// <summary>The domains that are appended to a name, without a dot at their end.</summary>
    public IReadOnlyList<string> Search { get; init; } = [];

    /// <summary>A name with this many dots is tried as it is before the search list, any other after it.</summary>
    public int Dots { get; init; } = 1;

    /// <summary>Time limit for one question to one server.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Number of rounds through the servers.</summary>
    public int Attempts { get; init; } = 2;

    public static ResolverSettings OfSystem()
    {
        if (OperatingSystem.IsWindows())
        {
            var servers = DnsClient.NameServer.ResolveNameServers(fallbackToGooglePublicDns: false)
                .Select(static one => new IPEndPoint(IPAddress.Parse(one.Address), one.Port));
            return new() { Servers = [.. servers] };
        }

        string text;
        try
        {
            text = File.ReadAllText(SystemFile);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            text = "";
        }

        return Parse(text, Dns.GetHostName());
    }

    /// <param name="text">The content of the file.</param>
    /// <param name="hostName">The machine's name. Its domain is searched if the file names none.</param>
    public static ResolverSettings Parse(string text, string hostName)
    {
        var settings = new ResolverSettings();
        foreach (var line in text.Split('\n'))
        {
            settings = line.Split([' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries) switch
            {
                ["nameserver", var server, ..]
                    when settings.Servers.Count < ServersMax && IPAddress.TryParse(server, out var address) =>
                    settings with { Servers = [.. settings.Servers, new IPEndPoint(address, ServerPort)] },
                ["domain", var domain, ..] => settings with { Search = Domains([domain]) },
                ["search", .. var domains] => settings with { Search = Domains(domains) },
                ["options", .. var options] => options.Aggregate(settings, WithOption),
                _ => settings,
            };
        }

        return settings with
        {
            Servers = settings.Servers.Count > 0
                ? settings.Servers
                : [new(IPAddress.Loopback, ServerPort), new(IPAddress.IPv6Loopback, ServerPort)],
            Search = settings.Search.Count > 0 ? settings.Search : Domains(hostName.Split('.', 2)[1..]),
        };
    }

    /// <summary>Returns the full names to ask for, in order. A name that ends with a dot is complete.</summary>
    public IReadOnlyList<string> CandidatesOf(string name)
    {
        var searched = Search.Select(domain => $"{name}.{domain}.");
        return name.EndsWith('.') ? [name]
            : name.AsSpan().Count('.') >= Dots ? [name + ".", .. searched]
            : [.. searched, name + "."];
    }

    private static string[] Domains(string[] words) =>
        [.. words.Select(static word => word.TrimEnd('.')).Where(static word => word.Length > 0)];

    private static ResolverSettings WithOption(ResolverSettings settings, string option)
    {
        var parts = option.Split(':', 2);
        var count = int.TryParse(parts[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var read) ? read : 0;
        return parts switch
        {
            ["ndots", _] => settings with { Dots = Math.Min(count, DotsMax) },
            ["timeout", _] => settings with { Timeout = TimeSpan.FromSeconds(Math.Clamp(count, 1, TimeoutSecondsMax)) },
            ["attempts", _] => settings with { Attempts = Math.Max(count, 1) },
            _ => settings,
        };
    }
}
