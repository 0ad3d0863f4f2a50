using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Platform;

/// <summary>
/// The main functions of the server in both forms of the program. All other tests use the form that <c>./publish</c>
/// builds by default.
/// </summary>
public sealed class BothFormsTests
{
    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.NetcdOnRuntime)]
    public async Task A_member_with_mutual_TLS_keeps_all_acknowledged_writes_after_a_kill(ServerKind kind)
    {
        const int KeyCount = 100;
        using var directory = new TemporaryDirectory();
        var pki = new TestCertificates(directory.File("pki")).WithKubeadmSet();
        var client = $"https://127.0.0.1:{FreePorts.Take()}";
        var peer = $"https://127.0.0.1:{FreePorts.Take()}";
        string[] arguments =
        [
            .. StartFlags.Of("m1", directory.File("data"), client, peer), .. pki.MutualTlsFlags,
        ];
        var tls = pki.ClientOptions("apiserver-etcd-client");
        await using (var member = await EtcdServer.StartWithAsync(kind, client, arguments))
        {
            using var writer = new V3Client(client, tls);
            await Task.WhenAll(Enumerable.Range(0, KeyCount).Select(i => writer.PutAsync($"{i:d3}", $"value {i}")));
            Assert.Equal(KeyCount, (await writer.EverythingAsync()).Count);
            await member.KillAsync();
        }

        await using var restarted = await EtcdServer.StartWithAsync(kind, client, arguments);
        using var reader = new V3Client(client, tls);
        Assert.Equal(
            Enumerable.Range(0, KeyCount).Select(i => $"value {i}"),
            (await reader.EverythingAsync()).Kvs.Select(kv => kv.Value.ToStringUtf8()));
    }
}
