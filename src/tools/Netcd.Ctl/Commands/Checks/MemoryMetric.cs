using System.Globalization;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Live;

namespace Netcd.Ctl.Commands.Checks;

/// <summary>Reads a member's resident memory from its metrics page; source: etcdctl/ctlv3/command/util.go.</summary>
internal sealed class MemoryMetric(ProgramConsole console, string endpoint, EtcdTlsOptions? tls)
{
    public const string Name = "process_resident_memory_bytes";

    /// <summary>Returns the memory in bytes. If it cannot be read, prints the reason and returns 0.</summary>
    public async Task<double> ReadAsync()
    {
        try
        {
            var page = await new EndpointPages(endpoint, tls, console.Environment.GetValueOrDefault)
                .ReadAsync("/metrics", CancellationToken.None);
            var line = page.Split('\n').FirstOrDefault(one => one.StartsWith(Name, StringComparison.Ordinal));
            if (line is null)
            {
                console.WriteLine($"could not find: {Name}");
                return 0;
            }

            return double.Parse(line.AsSpan(Name.Length).Trim(), CultureInfo.InvariantCulture);
        }
        catch (Exception problem) when (problem is HttpRequestException or System.Net.Sockets.SocketException)
        {
            console.WriteLine($"fetch error: {problem.Message}");
            return 0;
        }
        catch (FormatException problem)
        {
            console.WriteLine($"parse error: {problem.Message}");
            return 0;
        }
    }
}
