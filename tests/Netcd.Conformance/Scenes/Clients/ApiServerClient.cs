using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Kubernetes;
using Netcd.TestKit;

namespace Netcd.Conformance.Scenes.Clients;

/// <summary>kube-apiserver without controllers. Its keys are config maps.</summary>
internal sealed class ApiServerClient : ISceneClient
{
    private const string Token = "scene";
    private const string Maps = "/api/v1/namespaces/default/configmaps";

    private readonly TemporaryDirectory _folder = new();
    private readonly Process _process;
    private readonly HttpClient _http;

    // After "too old resource version", an informer lists all objects again.
    private bool _listsAgain;

    private ApiServerClient(ClientRoute route, string address)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        File.WriteAllText(_folder.File("key"), key.ExportECPrivateKeyPem());
        File.WriteAllText(_folder.File("tokens"), $"{Token},admin,1,system:masters\n");
        var certificates = new TestCertificates(_folder.File("pki"));
        certificates.Issue("server", "localhost", server: true, client: false);
        var port = FreePorts.Take();
        string[] command =
        [
            KubernetesPrograms.PathOf("kube-apiserver"), $"--etcd-servers={string.Join(',', route.Endpoints)}",
            $"--tls-cert-file={certificates.CertFile("server")}", $"--tls-private-key-file={certificates.KeyFile("server")}",
            "--bind-address=127.0.0.1", $"--secure-port={port}", $"--advertise-address={address}",
            $"--service-account-key-file={_folder.File("key")}", $"--service-account-signing-key-file={_folder.File("key")}",
            "--service-account-issuer=https://localhost", $"--token-auth-file={_folder.File("tokens")}",
            "--authorization-mode=AlwaysAllow", "--service-cluster-ip-range=10.96.0.0/24",
        ];
        _process = Process.Start(new ProcessStartInfo("sh", ["-c", "exec \"$@\" > \"$0\" 2>&1", _folder.File("log"), .. command])
        {
            Environment = { ["GOGC"] = "400" },
        })!; // Null only with UseShellExecute.
        _http = new HttpClient(new SocketsHttpHandler { SslOptions = certificates.TrustOptions, UseProxy = false })
        {
            BaseAddress = new Uri($"https://localhost:{port}"),
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultRequestHeaders = { Authorization = new AuthenticationHeaderValue("Bearer", Token) },
            Timeout = TimeSpan.FromSeconds(ISceneClient.CallSeconds),
        };
    }

    public string KeyPrefix => "/registry/configmaps/default/";

    /// <param name="route">The way to etcd, without TLS or auth.</param>
    /// <param name="address">An address of this host that is not a loopback address.</param>
    public static async Task<ApiServerClient> StartAsync(ClientRoute route, string address)
    {
        var client = new ApiServerClient(route, address);
        try
        {
            await Eventually.UntilAsync("kube-apiserver is not ready", client.IsReadyAsync);
            return client;
        }
        catch
        {
            await client.DisposeAsync();
            throw;
        }
    }

    public async Task PutAsync(string key, string value)
    {
        using var map = new StringContent($$$"""{"metadata":{"name":"{{{key}}}"},"data":{"v":"{{{value}}}"}}""", Encoding.UTF8, "application/json");
        using var answer = await _http.PostAsync($"{Maps}?timeout={ISceneClient.CallSeconds}s", map);
        await BodyAsync(answer);
    }

    public async Task<string?> GetAsync(string key)
    {
        using var answer = await _http.GetAsync($"{Maps}/{key}?timeout={ISceneClient.CallSeconds}s");
        return answer.StatusCode == HttpStatusCode.NotFound ? null : (string?)(await BodyAsync(answer))["data"]?["v"];
    }

    public async Task WatchAsync(string prefix, long fromRevision, Action<string, long> seen, CancellationToken end)
    {
        var start = _listsAgain ? "" : $"&resourceVersion={fromRevision - 1}";
        using var lines = new StreamReader(await _http.GetStreamAsync($"{Maps}?watch=true{start}", end));
        while (await lines.ReadLineAsync(end) is { } line)
        {
            var found = JsonNode.Parse(line)?["object"];
            if (found?["metadata"] is not { } map || (string?)map["name"] is not { } name)
            {
                _listsAgain = true;
                throw new InvalidOperationException($"{found?["reason"]}");
            }

            seen(name, long.Parse($"{map["resourceVersion"]}"));
        }

        throw new InvalidOperationException("the watch has ended");
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _http.Dispose();
        _folder.Dispose();
    }

    private static async Task<JsonNode> BodyAsync(HttpResponseMessage answer)
    {
        var body = JsonNode.Parse(await answer.Content.ReadAsStringAsync()) ?? new JsonObject();
        return answer.IsSuccessStatusCode ? body : throw new InvalidOperationException($"{body["message"]}");
    }

    private async Task<bool> IsReadyAsync()
    {
        Assert.False(_process.HasExited, _process.HasExited ? await File.ReadAllTextAsync(_folder.File("log")) : "");
        await Task.Delay(200);
        try
        {
            await _http.GetStringAsync("/readyz");
            await _http.GetStringAsync("/api/v1/namespaces/default");
            return true;
        }
        catch (Exception problem) when (problem is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }
}
