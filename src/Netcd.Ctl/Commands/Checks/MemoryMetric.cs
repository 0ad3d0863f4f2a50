using System.Globalization;
using Netcd.Client;
using Netcd.Client.Endpoints;
using Netcd.CommandLine;
using Netcd.Grpc.Dialing;
using Netcd.Grpc.Tls;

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
            var url = WebAddress.Of(endpoint, tls is not null, "/metrics");
            using var client = new HttpClient(Handler(url));
            var page = await client.GetStringAsync(url);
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

    private SocketsHttpHandler Handler(Uri url)
    {
        var proxy = EnvironmentProxy.ForPages(console.Environment.GetValueOrDefault, url.Scheme == "https");
        var handler = new SocketsHttpHandler { UseProxy = proxy is not null, Proxy = proxy };
        if (tls is { CertificateFile: { Length: > 0 } certificate, KeyFile: { } key })
        {
            handler.SslOptions.ClientCertificateContext = ClientTls.ReadCertificate(certificate, key);
        }

        if (tls is { InsecureSkipVerify: true })
        {
            handler.SslOptions.TrustAnybody();
        }
        else
        {
            var authorities = tls?.CaFile is { Length: > 0 } file ? ClientTls.ReadAuthorities(file) : null;
            handler.SslOptions.Trust(authorities);
        }

        return handler;
    }
}
