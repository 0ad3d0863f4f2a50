using System.Net.Sockets;
using Netcd.Base;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Network;

/// <summary>The links and the connections between machines.</summary>
internal sealed class SimNetwork(World world, Prng prng)
{
    private readonly Dictionary<(int From, int To), SimLink> _links = [];
    private readonly List<SimSocket> _sockets = [];
    private readonly TimeSpan _latency = prng.WildTime(0.02, 5);

    public World World => world;

    public Prng Prng => prng;

    /// <summary>The bytes that a sender may be ahead of its reader.</summary>
    public int WindowBytes { get; } = prng.Wild(8 * 1024, 1 << 20);

    public SimLink Link(Machine from, Machine to)
    {
        if (!_links.TryGetValue((from.Index, to.Index), out var link))
        {
            _links[(from.Index, to.Index)] = link = new SimLink(world, $"{from.Name} to {to.Name}", _latency);
        }

        return link;
    }

    /// <summary>Completes in the caller's process, or never if no answer comes.</summary>
    public Task<SimSocket?> ConnectAsync(MemberRun caller, Machine target)
    {
        var done = new TaskCompletionSource<SimSocket?>();
        Link(caller.Machine, target).Send(0, () =>
        {
            if (!target.HasPower || !caller.IsUp)
            {
                return;
            }

            var socket = target.Run is { } server ? Accept(caller, server) : null;
            Link(target, caller.Machine).Send(0, () => caller.Process.Post("socket", () => done.SetResult(socket)));
        });
        return done.Task;
    }

    /// <summary>Resets some of a machine's connections at both ends.</summary>
    public void Reset(Machine machine, int percent)
    {
        foreach (var socket in _sockets.Where(socket => socket.Owner.Machine == machine && prng.Percent(percent)).ToList())
        {
            socket.Break(SocketError.ConnectionReset);
            socket.Peer.Break(SocketError.ConnectionReset);
        }
    }

    /// <summary>The system closes the connections of a process that has ended, unless it has no power.</summary>
    public void Ended(MemberRun run, bool isSilent)
    {
        if (!isSilent)
        {
            _sockets.FindAll(socket => socket.Owner == run).ForEach(static socket => socket.Dispose());
        }
    }

    /// <summary>A machine that is back resets the connections that it had before.</summary>
    public void PoweredOn(Machine machine) =>
        _sockets.FindAll(socket => socket.Owner.Machine == machine).ForEach(static socket => socket.Dispose());

    public void Heal()
    {
        foreach (var link in _links.Values)
        {
            link.Heal();
        }
    }

    internal void Closed(SimSocket socket) => _sockets.Remove(socket);

    private SimSocket Accept(MemberRun caller, MemberRun server)
    {
        var (near, far) = SimSocket.Pair(this, caller, server);
        _sockets.AddRange([near, far]);
        server.Process.Post("socket", () => _ = world.GuardAsync(() => PeerPort.ServeAsync(far, prng.Percent(80))));
        return near;
    }
}
