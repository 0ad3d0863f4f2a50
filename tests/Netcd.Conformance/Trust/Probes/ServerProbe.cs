using System.Net;
using System.Net.Sockets;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Trust.Generator;
using Netcd.TestKit;

namespace Netcd.Conformance.Trust.Probes;

/// <summary>Starts a member with the files of a batch, and asks its ports whether they accept each leaf.</summary>
internal sealed class ServerProbe : IAsyncDisposable
{
    private const string Request = "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(10);

    private readonly PkiBatch _batch;
    private readonly EtcdServer _server;
    private readonly string _listFile;
    private readonly Dictionary<TrustQuestion, int> _ports = new()
    {
        [TrustQuestion.ClientPort] = FreePorts.Take(),
        [TrustQuestion.PeerPort] = FreePorts.Take(),
        [TrustQuestion.MetricsPort] = FreePorts.Take(),
    };

    // For each connection: its address, and the length of the log before it.
    private readonly Dictionary<(Pki, TrustQuestion), (string Address, int LogStart)> _connections = [];

    public ServerProbe(ServerKind kind, PkiBatch batch)
    {
        _batch = batch;
        _listFile = batch.PathOf($"{kind}.crl");
        var (client, peer) = (UrlOf(TrustQuestion.ClientPort), UrlOf(TrustQuestion.PeerPort));
        List<string> flags =
        [
            .. StartFlags.Of("m1", batch.PathOf($"{kind}.etcd"), client, peer), $"--listen-metrics-urls={UrlOf(TrustQuestion.MetricsPort)}",
            "--unsafe-no-fsync", "--heartbeat-interval=20", "--election-timeout=100", "--enable-grpc-gateway=false",
            .. new[] { "--", "--peer-" }.SelectMany(prefix => new[]
            {
                $"{prefix}cert-file={batch.CertFile}", $"{prefix}key-file={batch.KeyFile}",
                $"{prefix}trusted-ca-file={batch.CaFile}", $"{prefix}client-cert-auth",
            }),
        ];
        if (batch.Pkis[0].AllowedHostname is { } name)
        {
            flags.AddRange([$"--client-cert-allowed-hostname={name}", "--peer-cert-allowed-cn=member"]);
        }

        if (batch.Pkis[0].RevocationLists.Count > 0)
        {
            File.WriteAllBytes(_listFile, RevocationOddities.List(batch.Pkis[0]));
            flags.AddRange([$"--client-crl-file={_listFile}", $"--peer-crl-file={_listFile}"]);
        }

        _server = EtcdServer.Launch(kind, client, [.. flags]);
    }

    public async Task<Dictionary<(Pki, TrustQuestion), TrustAnswer>> AskAllAsync()
    {
        var starts = await StartsAsync();
        var answers = new Dictionary<(Pki, TrustQuestion), TrustAnswer>();
        foreach (var pki in _batch.Pkis)
        {
            await InstallListsAsync(pki, starts);
            foreach (var port in _ports.Keys.Where(port => port == TrustQuestion.ClientPort || pki.NeedsNoLookup))
            {
                answers[(pki, port)] = starts ? await AskAsync(pki, port) : TrustAnswer.Ended(_server.Log);
            }
        }

        Assert.False(starts && _server.HasExited, $"the member has ended\n{_server.Log}");
        return answers;
    }

    /// <summary>Returns the log line about a refused connection, if the member writes one soon.</summary>
    public async Task<string> ExplainAsync(Pki pki, TrustQuestion port)
    {
        for (var tries = 0; tries < 50 && _connections.TryGetValue((pki, port), out var connection); tries++)
        {
            var lines = _server.Log[connection.LogStart..].Split('\n');
            if (lines.FirstOrDefault(line => line.Contains($"{connection.Address}\"")) is { } found)
            {
                return found[Math.Max(0, found.IndexOf("\"error\""))..];
            }

            await Task.Delay(PollPause);
        }

        return "";
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _ports.Values.ToList().ForEach(FreePorts.Return);
    }

    private string UrlOf(TrustQuestion port) => $"https://127.0.0.1:{_ports[port]}";

    private async Task<bool> StartsAsync()
    {
        var limit = TestTimeout.Token();
        while (!_server.Log.Contains("serving client traffic") || !_server.Log.Contains("serving metrics"))
        {
            if (_server.HasExited)
            {
                await _server.WaitForExitAsync();
                Assert.DoesNotContain("address already in use", _server.Log, StringComparison.OrdinalIgnoreCase);
                return false;
            }

            await Task.Delay(PollPause, limit);
        }

        return true;
    }

    // The member reads each list on each port, and all lists of a PKI have the same time.
    private async Task InstallListsAsync(Pki pki, bool asks)
    {
        var time = DateTime.UnixEpoch.AddSeconds(pki.Seed);
        var lists = _batch.Lists[pki];
        foreach (var (index, list) in lists.Index())
        {
            await File.WriteAllBytesAsync(_listFile, list);
            File.SetLastWriteTimeUtc(_listFile, time);
            foreach (var port in _ports.Keys.Where(_ => asks && index < lists.Length - 1 && pki.NeedsNoLookup))
            {
                await AskAsync(pki, port);
            }
        }
    }

    private async Task<TrustAnswer> AskAsync(Pki pki, TrustQuestion port)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var client = new TcpClient(AddressFamily.InterNetwork) { NoDelay = true };
        await client.ConnectAsync(IPAddress.Loopback, _ports[port], limit.Token);
        _connections[(pki, port)] = ($"{client.Client.LocalEndPoint}", _server.Log.Length);
        var handshake = _batch.HandshakeOf(pki, client.GetStream());
        return await TrustAnswer.OfAsync(handshake, handshake.AskAsync(Request, limit.Token));
    }
}
