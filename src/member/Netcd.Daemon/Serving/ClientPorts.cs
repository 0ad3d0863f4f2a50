using System.Net.Sockets;
using Netcd.Grpc.Server;
using Netcd.Server;

namespace Netcd.Daemon.Serving;

/// <summary>
/// The listeners for clients. As in etcd, they take TCP connections from the start on, and the clients wait until the
/// member serves. Probes and clients that found the ports closed would back off, or keep other members from starting.
/// </summary>
internal sealed class ClientPorts(DaemonOptions options, ILogger logger) : IDisposable
{
    private readonly IReadOnlyList<ListenAddress> _grpc = ListenAddress.Of(options.ListenClientUrls);
    private readonly IReadOnlyList<ListenAddress> _web = ListenAddress.Of(options.ListenClientHttpUrls);
    private readonly Dictionary<ListenAddress, Socket> _sockets = [];

    // Ends the wait for open calls. Not disposed: the withdrawal may still use it.
    private readonly CancellationTokenSource _drained = new();
    private GrpcHost? _host;

    private ListenAddress[] All => [.. _grpc, .. _web];

    /// <summary>
    /// Checks that all addresses of the member are free, and keeps those of clients. A Unix socket or a shared port
    /// waits until the member is opened, because it would take the clients of another process that still has the data.
    /// </summary>
    /// <exception cref="StartException">An address is in use, or does not belong to this machine.</exception>
    public void Listen() => ListenAddress.CheckFree(
        options.ReusesPort,
        [.. ListenAddress.Of(options.ListenPeerUrls), .. All, .. ListenAddress.Of(options.ListenMetricsUrls)],
        address => !options.ReusesPort && All.Contains(address)
            && _sockets.TryAdd(address, address.Listen(options.ReusesAddress)));

    /// <summary>Accepts the connections.</summary>
    /// <param name="member">Its state decides when they are answered.</param>
    /// <param name="template">Returns the options that all kinds of listeners have.</param>
    /// <param name="hostOptions">Returns the options of a host with these listeners.</param>
    public async Task StartAsync(
        Member member, Func<ListenAddress, ListenerOptions> template,
        Func<IReadOnlyList<ListenerOptions>, GrpcHostOptions> hostOptions)
    {
        ListenerOptions Of(ListenAddress address, bool servesGrpc) => template(address) with
        {
            Socket = _sockets.GetValueOrDefault(address),
            AdmitsHttp2 = member.State.Admission,
            ServesGrpc = servesGrpc,

            // A tool that knows only the gRPC port learns of a quarantine from the metrics.
            ServesWeb = !servesGrpc || _web.Count == 0 || member.State.LacksDatabase,
        };

        var listeners = _grpc.Select(one => Of(one, servesGrpc: true))
            .Concat(_web.Select(one => Of(one, servesGrpc: false)));
        _host = await ListenAddress.StartHostAsync(All, hostOptions([.. listeners]));
        _ = CloseAtWithdrawalAsync(member, _host);
    }

    /// <summary>Scripts connect as soon as they read these lines.</summary>
    public void LogServing()
    {
        DaemonLog.Ready(logger);
        DaemonLog.ServiceStatus(logger, string.Empty, "SERVING");
        foreach (var (i, address) in All.Index())
        {
            var traffic = _web.Count == 0 ? "grpc+http" : i < _grpc.Count ? "grpc" : "http";
            if (address.HasPlaintext)
            {
                DaemonLog.ServingInsecurely(logger, traffic, $"{_host?.EndPoints[i]}");
            }

            if (address.HasTls)
            {
                DaemonLog.ServingSecurely(logger, traffic, $"{_host?.EndPoints[i]}");
            }
        }
    }

    /// <summary>Open calls may continue until the token is canceled.</summary>
    public async Task StopAsync(CancellationToken drain)
    {
        if (_host is not null)
        {
            await using var link = drain.Register(_drained.Cancel);
            await _host.StopAsync(_drained.Token);
            await _host.DisposeAsync();
        }
    }

    public void Dispose()
    {
        foreach (var socket in _sockets.Values)
        {
            socket.Dispose();
        }
    }

    // Calls that it took from now on would never end. Those that are answered already need a moment to be sent.
    private async Task CloseAtWithdrawalAsync(Member member, GrpcHost host)
    {
        await member.State.Withdrawal;
        _drained.CancelAfter(options.ElectionTimeout / 2);
        await host.StopAsync(_drained.Token);
    }
}
