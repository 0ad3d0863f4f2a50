using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Proxy;
using Netcd.TestKit;

namespace Netcd.Conformance.ClientLibrary;

/// <summary>The programs check their endpoints like the library.</summary>
public sealed class EndpointSecretTests
{
    [Fact]
    public async Task No_command_prints_the_password_in_an_endpoint()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        var living = server.ClientUrl.Replace("//", "//root:hunter2@", StringComparison.Ordinal);
        var dead = $"http://root:hunter2@127.0.0.1:{FreePorts.Take()}";
        string[] commands =
        [
            "get k", "endpoint status", "endpoint health -w json", "endpoint hashkv", "defrag", "move-leader 1", "k8s tour", "clients",
            "doctor", "history k", $"snapshot save {directory.File("a.db")}",
        ];
        var texts = await Task.WhenAll(new[] { living, dead, $"{living},{dead}" }.Select(async endpoints =>
        {
            var all = "";
            foreach (var command in commands)
            {
                var result = await ProcessRunner.RunAsync(
                    Programs.NetcdCtl, [.. command.Split(' '), $"--endpoints={endpoints}", "--command-timeout=500ms"]);
                all += $"$ {command}\n{result.Output}{result.Error}";
                Assert.False(all.Contains("hunter2", StringComparison.Ordinal), all);
            }

            return all;
        }));
        Assert.All(texts, text => Assert.Contains("http://***@127.0.0.1:", text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_proxy_warns_that_an_http_endpoint_ignores_its_TLS_flags()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        await using var proxy = await GrpcProxy.StartAsync(ServerKind.Netcd, server.ClientUrl, "--insecure-skip-tls-verify");
        await proxy.WaitForLogAsync("its connection is not encrypted", TimeSpan.FromMinutes(1));
    }
}
