using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using System.Threading.Channels;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Doctor;

/// <summary>Forwards connections to a port on loopback, and delays what comes back.</summary>
internal sealed class DelayingProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, FreePorts.Take());
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _connections = [];
    private readonly Task _accepting;

    private DelayingProxy(int port)
    {
        _listener.Start();
        _accepting = AcceptAsync(port);
    }

    public TimeSpan Delay { get; set; }

    /// <summary>Puts a proxy in front of a member's peer port. It then carries the messages from that member.</summary>
    public static async Task<DelayingProxy> BeforeAsync(EtcdCluster cluster, ManagedMember member)
    {
        var proxy = new DelayingProxy(new Uri(member.PeerUrl).Port);
        var id = (await member.Client.StatusAsync()).Header.MemberId;
        member.OwnFlags = [$"--listen-peer-urls={member.PeerUrl}"];
        member.PeerUrl = $"http://{proxy._listener.LocalEndpoint}";
        await cluster.Ctl(member).OkAsync("member", "update", $"{id:x}", $"--peer-urls={member.PeerUrl}");
        await cluster.WaitHealthyAsync();

        // The others keep their streams to the old URL until they break.
        await member.StopAsync();
        var others = cluster.Running.Select(other => (other.Server, From: other.Server.Log.Length)).ToList();
        await member.StartAsync();

        // Until they have new ones, the member posts its messages to them, past the proxy.
        foreach (var (server, from) in others)
        {
            await Eventually.MatchesAsync(() => server.Log[from..], seen => Regex.IsMatch(
                seen, $"established TCP streaming connection.*\"stream-reader-type\":\"stream Message\".*\"{id:x}\""));
        }

        await cluster.WaitHealthyAsync();
        return proxy;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_connections).ContinueWith(static _ => { }, TaskScheduler.Default);
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync(int port)
    {
        while (true)
        {
            _connections.Add(ForwardAsync(await _listener.AcceptTcpClientAsync(_stop.Token), port));
        }
    }

    private async Task ForwardAsync(TcpClient accepted, int port)
    {
        using var near = accepted;
        using var far = new TcpClient();
        await far.ConnectAsync(IPAddress.Loopback, port, _stop.Token);
        var (inner, outer) = (far.GetStream(), near.GetStream());
        var queue = Channel.CreateUnbounded<(DateTime Due, byte[] Bytes)>();
        async Task ReadAsync()
        {
            var buffer = new byte[64 * 1024];
            try
            {
                while (await inner.ReadAsync(buffer, _stop.Token) is > 0 and var count)
                {
                    queue.Writer.TryWrite((DateTime.UtcNow + Delay, buffer[..count]));
                }
            }
            finally
            {
                queue.Writer.Complete();
            }
        }

        async Task WriteAsync()
        {
            await foreach (var (due, bytes) in queue.Reader.ReadAllAsync(_stop.Token))
            {
                await Task.Delay(TimeSpan.FromTicks(Math.Max(0, (due - DateTime.UtcNow).Ticks)), _stop.Token);
                await outer.WriteAsync(bytes, _stop.Token);
            }
        }

        _ = ReadAsync();
        await Task.WhenAny(outer.CopyToAsync(inner, _stop.Token), WriteAsync());
    }
}
