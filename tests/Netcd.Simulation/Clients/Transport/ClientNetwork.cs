using Netcd.Base;
using Netcd.Grpc;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;
using Netcd.TestKit;

namespace Netcd.Simulation.Clients.Transport;

/// <summary>Carries calls between the clients and the handlers of members.</summary>
internal sealed class ClientNetwork
{
    // A member publishes a new leader in the step in which it learns of it. This leaves room for that step.
    private static readonly TimeSpan LeaderlessMargin = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<SimProcess, MemberLink> _byProcess = [];
    private readonly TimeSpan _latency;

    public ClientNetwork(World world, Prng prng)
    {
        World = world;
        Prng = prng;
        _latency = prng.WildTime(0.02, 5);
        world.Cluster.Opened += OnOpened;
        world.Scheduler.Starting += LookForLeaders;
    }

    public World World { get; }

    public Prng Prng { get; }

    /// <summary>The processes that are up.</summary>
    public List<MemberLink> Links { get; } = [];

    /// <summary>Those that have ended too.</summary>
    public IEnumerable<MemberLink> EverLinked => _byProcess.Values;

    /// <summary>Whether slow readers hurry, because the run is about to end.</summary>
    public bool IsHurried => World.HealedAt is not null;

    /// <summary>The bytes of all requests and answers so far.</summary>
    public long Bytes { get; set; }

    public MemberLink LinkOf(MemberRun run) => _byProcess[run.Process];

    public TimeSpan NextLatency() => _latency * (Prng.Next(10, 100) / 100.0);

    /// <summary>Sends a call with one answer.</summary>
    public Task CallAsync(ClientCall call)
    {
        if (HandlerOf(call).Unary is null)
        {
            new SimStreamCall(this, call, message => call.SetBody(message.Bytes)).SendOnly();
        }
        else
        {
            new SimUnaryCall(this, call).Send();
        }

        return call.Ended;
    }

    public static Method HandlerOf(ClientCall call) =>
        call.Link.Run.Api.Methods.TryGet(call.Method.Path, out var method) ? method : throw new NotSupportedException(call.Method.Path);

    /// <summary>Notes that a client waits for a call.</summary>
    /// <param name="call">The call.</param>
    /// <param name="giveUp">Called if the client's patience ends first.</param>
    public void Begin(ClientCall call, Action giveUp)
    {
        World.Trace.Note($"{call}");
        call.Link.Awaited.Add(call);
        if (!Links.Contains(call.Link))
        {
            World.Outside.Post("answer", () => End(call, ClientCall.NotSent));
        }
        else if (call.Patience is { } patience)
        {
            World.Outside.After(patience, "patience", giveUp);
        }
    }

    /// <summary>Gives a call its result, unless it has one.</summary>
    public void End(ClientCall call, Status status)
    {
        if (call.Status is not null)
        {
            return;
        }

        call.Link.Awaited.Remove(call);
        if (status != ClientCall.GaveUp)
        {
            call.Link.Leaderless.Remove(call);
        }

        World.Trace.Mix(((long)call.Body.Length << 32) + ((call.Header?.Revision ?? 0) << 8) + (long)status.Code);
        World.Trace.Note($"#{call.Number} {call.Method.Name} ends: {(status.IsOK ? MessageText.Of(call.Method.Parser.ParseFrom(call.Body)) : status.Message)}");
        call.End(status);
    }

    /// <summary>Called when a member learns that a client has given up.</summary>
    public void OnAbandoned(ClientCall call)
    {
        if (call.Link.Leaderless.Contains(call))
        {
            call.Link.Run.Process.After(LeaderlessMargin, "abandoned", () => call.WasNeverProposed = call.Link.Leaderless.Remove(call));
        }
    }

    private void OnOpened(MemberRun run)
    {
        var link = new MemberLink(run);
        Links.Add(link);
        _byProcess.Add(run.Process, link);
        run.Ended.Register(() =>
        {
            Links.Remove(link);
            World.Outside.After(NextLatency(), "connection lost", () => link.Awaited.ToList().ForEach(call => End(call, ClientCall.Lost)));
        });
    }

    private void LookForLeaders(SimEvent next)
    {
        foreach (var link in Links)
        {
            if (link.Leaderless.Count > 0 && !link.Run.Member.Leader.IsNone)
            {
                link.Leaderless.Clear();
            }
        }
    }
}
