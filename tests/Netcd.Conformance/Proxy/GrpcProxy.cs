using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Proxy;

/// <summary>Starts <c>etcd grpc-proxy</c> of netcd or Go etcd.</summary>
internal static class GrpcProxy
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <summary>Starts a proxy for these endpoints, and waits until it serves clients.</summary>
    public static Task<EtcdServer> StartAsync(ServerKind kind, string endpoints, params string[] flags) =>
        StartAsync(kind, "http", endpoints, flags);

    /// <summary>Starts a proxy whose clients use the given scheme.</summary>
    public static async Task<EtcdServer> StartAsync(
        ServerKind kind, string scheme, string endpoints, string[] flags)
    {
        var address = $"127.0.0.1:{FreePorts.Take()}";
        string[] arguments =
        [
            "grpc-proxy", "start", $"--listen-addr={address}", $"--advertise-client-url={address}",
            $"--endpoints={endpoints}", .. flags,
        ];
        var proxy = EtcdServer.Launch(kind, $"{scheme}://{address}", arguments);
        try
        {
            await proxy.WaitForLogAsync("started gRPC proxy", Limit);
            return proxy;
        }
        catch
        {
            await proxy.DisposeAsync();
            throw;
        }
    }

    /// <summary>Repeats a check until it succeeds.</summary>
    public static async Task WaitAsync(Func<Task<bool>> isDone, string what)
    {
        await Eventually.UntilAsync(what, isDone, Limit);
    }

    /// <summary>Returns a value from the metrics page of the proxy or a member.</summary>
    public static async Task<double> MetricAsync(string url, string name)
    {
        using var http = new HttpClient();
        var page = await http.GetStringAsync(new Uri(url));
        var line = page.Split('\n').FirstOrDefault(line => line.StartsWith(name + " ", StringComparison.Ordinal));
        return line is null ? 0 : double.Parse(line[(name.Length + 1)..]);
    }
}
