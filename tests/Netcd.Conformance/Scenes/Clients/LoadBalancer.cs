using System.Diagnostics;
using System.Net.Sockets;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;
using Xunit.Sdk;

namespace Netcd.Conformance.Scenes.Clients;

/// <summary>
/// HAProxy in front of the members. Clients connect with TLS, and it distributes their calls in turn.
/// </summary>
internal sealed class LoadBalancer : IAsyncDisposable
{
    private const string Program = "/usr/sbin/haproxy";
    private const string CertificateName = "balancer";

    private static readonly TimeSpan ReadyLimit = TimeSpan.FromSeconds(30);

    private readonly Process _process;
    private readonly Task<string> _messages;

    private LoadBalancer(Process process, int port, TestCertificates certificates)
    {
        _process = process;
        _messages = process.StandardError.ReadToEndAsync();
        Url = $"https://localhost:{port}";
        Certificates = certificates;
    }

    public string Url { get; }

    public TestCertificates Certificates { get; }

    public static async Task<LoadBalancer> StartAsync(EtcdCluster cluster)
    {
        Needs.That(File.Exists(Program), "haproxy is missing");
        var certificates = new TestCertificates(cluster.PathOf("balancer-pki"));
        certificates.Issue(CertificateName, "localhost", server: true, client: false);
        var both = cluster.PathOf("balancer.pem");
        var files = new[] { certificates.CertFile(CertificateName), certificates.KeyFile(CertificateName) };
        await File.WriteAllLinesAsync(both, files.Select(File.ReadAllText));
        var port = FreePorts.Take();
        var members = cluster.Members.Select(member => new Uri(member.ClientUrl))
            .Select((url, index) => $"  server m{index + 1} {url.Host}:{url.Port} proto h2 check inter 500 fall 2 rise 1");
        var configuration = cluster.PathOf("balancer.cfg");
        await File.WriteAllTextAsync(configuration, $"""
            defaults
              mode http
              timeout connect 2s
              timeout client 1h
              timeout server 1h
              option redispatch
            frontend clients
              bind 127.0.0.1:{port} ssl crt {both} alpn h2
              default_backend members
            backend members
              balance roundrobin
            {string.Join('\n', members)}

            """);
        var start = new ProcessStartInfo(Program, ["-db", "-f", configuration]) { RedirectStandardError = true };
        var balancer = new LoadBalancer(Process.Start(start)!, port, certificates); // Null only with UseShellExecute.
        try
        {
            await Eventually.UntilAsync("haproxy does not listen", () => ListensAsync(port), ReadyLimit);
            return balancer;
        }
        catch (XunitException problem)
        {
            await balancer.DisposeAsync();
            throw new InvalidOperationException($"{problem.Message}: {await balancer._messages}", problem);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private static async Task<bool> ListensAsync(int port)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync("127.0.0.1", port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
