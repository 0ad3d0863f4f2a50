using Google.Protobuf;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients;

/// <summary>One client: who it is, and which member it calls.</summary>
internal sealed class SimClient(ClientSide side, SimCaller caller)
{
    private readonly int _movesPercent = side.Prng.Pick([2, 20, 100]);
    private MemberLink? _link;

    public SimCaller Caller { get; set; } = caller;

    /// <summary>The only member that it calls for as long as that takes calls; null if it moves.</summary>
    public MemberLink? Home { get; init; }

    /// <summary>Picks the member for the next call. While none takes calls, it is one that refuses the connection.</summary>
    public MemberLink NextLink()
    {
        if (Home is { Run.IsServing: true })
        {
            return Home;
        }

        if (_link is { Run.IsServing: true } && !side.Prng.Percent(_movesPercent))
        {
            return _link;
        }

        var serving = side.Serving;
        _link = serving.Count > 0 ? side.Prng.Pick(serving) : _link ?? side.Network.EverLinked.First();
        if (serving.Count > 1 && _link.Run.Member.IsLearner && side.Prng.Percent(60))
        {
            _link = side.Prng.Pick(serving);
        }

        return _link;
    }

    /// <summary>Prepares a call with the run's share of impatience and slow reading.</summary>
    public ClientCall NewCall(IMessage request, ApiMethod? method = null, MemberLink? link = null, SimCaller? caller = null)
    {
        var call = side.NewCall(caller ?? Caller, link ?? NextLink(), request, method);
        call.Patience = side.Prng.Percent(side.Plan.ImpatientPercent) ? side.Prng.WildTime(side.Prng.Percent(15) ? 0.1 : 100, 3000) : null;
        call.Pace = side.Prng.Percent(side.Plan.SlowPercent) ? ReadPace.Draw(side.Prng) : ReadPace.Fast;
        return call;
    }

    /// <summary>Prepares a call of an operator, who is mostly root.</summary>
    public ClientCall NewRootCall(IMessage request, MemberLink? link = null) =>
        NewCall(request, link: link, caller: side.Prng.Percent(85) ? side.Root : Caller);

    public Task<IMessage?> WriteAsync(IMessage request) => side.WriteAsync(NewCall(request));
}
