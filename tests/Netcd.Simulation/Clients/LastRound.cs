using Google.Protobuf;
using Netcd.Base;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Clients.Checking;
using Netcd.Simulation.Clients.Operations;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Clients.Watching;
using Netcd.Simulation.Model;

namespace Netcd.Simulation.Clients;

/// <summary>
/// The clients' work after the faults: all calls end, short leases expire, every member serves a write and a read, and
/// every watcher catches up. A step that never succeeds fails the run by its time limit.
/// </summary>
internal sealed class LastRound(ClientSide side, KeyRequests requests, LeaseOperations leases, UpkeepOperations upkeep, List<WatchingClient> watching)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private Func<string?> _unfinished = static () => null;

    public string Describe() => $"waiting for {_unfinished() ?? "a call"}; open calls:\n"
        + string.Join('\n', side.Network.Links.SelectMany(static link => link.Awaited).Take(20));

    public async Task RunAsync()
    {
        await SettleAsync();
        _unfinished = static () => "the end of a lease under faults that do not change";
        await new SteadyDisks(side, requests, leases, new Prng(~side.World.Seed + 5)).RunAsync();
        await SettleAsync();
        await Task.WhenAll(side.Serving.Select(ServeAsync));
        await UntilAsync(() => watching.Select(static client => client.FindUnfinished()).ToList().Find(static what => what is not null));
        watching.ForEach(static client => client.Close());
        await UntilAsync(() => side.Network.Links.Find(static link => link.Exchanges.Count > 0) is { } link ? $"a call that {link.Name} never answers" : null);
        _unfinished = static () => "a new cluster that starts from a backup or from a member's data";
        await side.Recoveries.FinishAsync();
        await side.NewClusters.FinishAsync();
        _unfinished = static () => "the start of a founder that has lost its data";
        await new WipedFoundersCheck(side.World, new Prng(side.World.Seed + 2)).RunAsync();
        _unfinished = static () => "the exit of a voter that has lost its data";
        await new EmptiedVoterCheck(side.World, new Prng(side.World.Seed + 3)).RunAsync();
    }

    private async Task SettleAsync()
    {
        await UntilAsync(() => side.Running > 0 ? "the clients' last operations" : null);
        var convergence = new Convergence(side.World);
        await UntilAsync(() => convergence.IsReached() ? null : $"convergence: {convergence.Describe()}", convergence.WaitAsync);
        await UntilAsync(
            () => side.Model.Now.Has(AlarmType.Corrupt) ? "the end of an alarm"
                : side.Model.Leases.At(side.Model.Index).FirstOrDefault(static lease => lease.TtlSeconds <= LeaseOperations.ShortSecondsMax) is { } lease
                    ? $"the end of lease {lease.Id}, which nobody renews"
                    : null,
            () => upkeep.DisarmAsync(new SimClient(side, side.Root)));
        await upkeep.DisarmAsync(new SimClient(side, side.Root));
    }

    private async Task UntilAsync(Func<string?> findUnfinished, Func<Task>? help = null)
    {
        _unfinished = findUnfinished;
        while (findUnfinished() is not null)
        {
            await (help?.Invoke() ?? Task.CompletedTask);
            await side.World.DelayAsync(Interval);
        }
    }

    // A write that is refused for space has been served too.
    private async Task ServeAsync(MemberLink link)
    {
        var isVoter = side.Model.Now.Members.Find(link.Id) is { IsVoter: true };
        var all = new RangeRequest { Key = ModelRange.Zero, RangeEnd = ModelRange.Zero, Serializable = !isVoter };
        if (isVoter)
        {
            await RepeatAsync(link, new PutRequest { Key = requests.Key(), Value = ByteString.CopyFromUtf8(link.Name) }, side.WriteAsync);
            await RepeatAsync(link, new HashKVRequest(), upkeep.HashAsync);
        }

        await RepeatAsync(link, all, side.ReadAsync);
    }

    // The checks accept an outage only shortly after the faults.
    private async Task RepeatAsync(MemberLink link, IMessage request, Func<ClientCall, Task> make)
    {
        while (link.Run.IsServing && side.Model.Now.Members.Find(link.Id) is not null)
        {
            var call = side.NewCall(side.Root, link, request);
            await make(call);
            if (call.Status is { } status && !ModelErrors.IsOutage(status))
            {
                return;
            }

            await side.World.DelayAsync(Interval);
        }
    }
}
