using System.Text.Json;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Bootstrap;

/// <summary>Tests single flags for discovery, on both programs if both have the flag.</summary>
public sealed class DiscoveryFlagTests
{
    [Fact]
    public async Task Discovery_by_URL_works_through_an_HTTP_proxy()
    {
        var requests = new List<IReadOnlyList<string>>();
        var (client, peer) = ($"http://127.0.0.1:{FreePorts.Take()}", $"http://127.0.0.1:{FreePorts.Take()}");
        foreach (var kind in new[] { ServerKind.Go, ServerKind.Netcd })
        {
            using var directory = new TemporaryDirectory();
            await using var proxy = new KeysProxy();
            await using (await EtcdServer.StartWithAsync(
                kind, client, Flags(directory, client, peer, $"--discovery-proxy={proxy.Address}")))
            {
                requests.Add([.. proxy.Requests.Distinct()]);
            }
        }

        Assert.All(requests[0], request => Assert.Contains(" http://discovery.invalid/", request, StringComparison.Ordinal));
        Assert.Equal(requests[0], requests[1]);
    }

    [Fact]
    public async Task A_member_exits_if_the_discovered_cluster_is_full()
    {
        var texts = new List<string>();
        foreach (var kind in new[] { ServerKind.Go, ServerKind.Netcd })
        {
            using var directory = new TemporaryDirectory();
            await using var proxy = new KeysProxy();
            proxy.Register("8e9e05c52164694d", "other=http://127.0.0.1:1");
            var (client, peer) = ($"http://127.0.0.1:{FreePorts.Take()}", $"http://127.0.0.1:{FreePorts.Take()}");
            await using var server = EtcdServer.Launch(
                kind,
                client,
                Flags(directory, client, peer, $"--discovery-proxy={proxy.Address}", "--discovery-fallback=exit"));
            Assert.Equal(1, await server.WaitForExitAsync());
            texts.Add(ErrorOf(server.Log));
        }

        Assert.Contains("cluster is full", texts[0], StringComparison.Ordinal);
        Assert.Equal(texts[0], texts[1]);
    }

    /// <summary>As in etcd 3.6, the proxy of version 2 no longer exists.</summary>
    [Fact]
    public async Task The_proxy_flag_does_not_start_a_proxy()
    {
        var answer = await ProcessRunner.RunAsync(Programs.Netcd, ["--proxy=on"]);
        Assert.Equal(1, answer.ExitCode);
        Assert.Contains("there is no version 2 proxy", answer.Error, StringComparison.Ordinal);
    }

    /// <summary>
    /// A registry with a self-signed certificate is used only if certificates are not checked, and then with TLS.
    /// </summary>
    [Fact]
    public async Task A_registry_with_a_self_signed_certificate_is_used_if_the_flag_allows_it()
    {
        using var directory = new TemporaryDirectory();
        var (url, peer) = ($"https://127.0.0.1:{FreePorts.Take()}", $"http://127.0.0.1:{FreePorts.Take()}");
        await using var service = await EtcdServer.StartWithAsync(
            ServerKind.Go, url, [$"--data-dir={directory.File("service")}", .. StartFlags.Urls(url, peer),
            $"--initial-cluster=default={peer}", "--auto-tls"]);
        await new Etcdctl(url, "--insecure-skip-tls-verify", "--insecure-transport=false")
            .OkAsync("put", "/_etcd/registry/token/_config/size", "1");
        var endpoint = url["https://".Length..];
        string[] flags = ["--discovery-token=token", $"--discovery-endpoints={endpoint}"];

        // The endpoint has no scheme, so the flags decide whether to use TLS.
        await using (var stranger = Launch(directory, [.. flags, "--discovery-insecure-transport=false"]))
        {
            await stranger.WaitForLogAsync("certificate", TimeSpan.FromMinutes(2));
            Assert.DoesNotContain("serving client traffic", stranger.Log, StringComparison.Ordinal);
        }

        await using var trusting = Launch(
            directory,
            [.. flags, "--discovery-insecure-transport=false", "--discovery-insecure-skip-tls-verify"]);
        await trusting.WaitReadyAsync();
    }

    private static EtcdServer Launch(TemporaryDirectory directory, string[] flags)
    {
        var (client, peer) = ($"http://127.0.0.1:{FreePorts.Take()}", $"http://127.0.0.1:{FreePorts.Take()}");
        return EtcdServer.Launch(
            ServerKind.Netcd,
            client,
            [
                "--name=m1", $"--data-dir={directory.File(Guid.NewGuid().ToString())}", .. StartFlags.Urls(client, peer), .. flags,
            ]);
    }

    private static string[] Flags(TemporaryDirectory directory, string client, string peer, params string[] more) =>
    [
        "--name=m1", $"--data-dir={directory.File("data")}", .. StartFlags.Urls(client, peer),
        "--discovery=http://discovery.invalid/token", .. more,
    ];

    private static string ErrorOf(string log)
    {
        var line = log.Split('\n')
            .Last(line => line.Contains("cluster is full", StringComparison.Ordinal) && line.StartsWith('{'));
        return JsonElement.Parse(line).GetProperty("error").GetString() ?? "";
    }
}
