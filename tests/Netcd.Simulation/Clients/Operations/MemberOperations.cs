using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients.Operations;

/// <summary>Adds, promotes, updates and removes members, also several at once, and moves the leader.</summary>
internal sealed class MemberOperations(ClientSide side)
{
    private const int MembersMax = 7;

    // Members accept changes only after they have been connected to their peers for five seconds.
    private static readonly TimeSpan HealthyAfter = TimeSpan.FromSeconds(10);

    private readonly int _learnerPercent = side.Prng.Pick([0, 50, 100, 100]);
    private readonly int _promotionPercent = side.Prng.Pick([3, 100, 100]);
    private readonly int _removalPercent = side.Prng.Pick([3, 30, 100]);
    private readonly List<string> _urls = [];

    // Each new member costs a start.
    private int _additionsLeft = side.Prng.Wild(2, 5);

    private Prng Prng => side.Prng;

    private ModelMembers Members => side.Model.Now.Members;

    /// <summary>Changes that are made at once are often of one kind, as those of a script are.</summary>
    public Task ChangeAsync(SimClient client)
    {
        // Few calls are spent on being refused.
        if (side.World.Now < HealthyAfter / 2 && Members.All.Count > 1 && Prng.Percent(80))
        {
            return Task.CompletedTask;
        }

        int? kind = Prng.Percent(50) ? Prng.Next(10) : null;
        return Task.WhenAll(Enumerable.Range(0, Prng.Percent(50) ? 1 : Prng.Next(2, 4)).Select(_ => ChangeOneAsync(client, kind ?? Prng.Next(10))));
    }

    public async Task MoveLeaderAsync(SimClient client)
    {
        var target = Prng.Pick(Members.All).Id;
        var leader = Prng.Percent(90) ? side.Serving.Find(static link => link.Run.Member.Leader == link.Run.Member.Id) : null;
        var call = client.NewRootCall(new MoveLeaderRequest { TargetID = target }, leader);
        await side.Judge.DisturbAsync(call, side.Network.CallAsync(call));
        if (side.Succeeded(call, status => status == ModelErrors.NotLeader
            || (status == ModelErrors.BadTransferee && Ever(call, members => members.Find(target) is not { IsVoter: true }))))
        {
            side.Judge.Justify(call, call.Status, Ever(call, members => members.Find(target) is { IsVoter: true }));
        }
    }

    public async Task ListAsync(SimClient client)
    {
        var call = client.NewCall(new MemberListRequest { Linearizable = Prng.Percent(60) });
        call.IsLinearizable = call.Request is MemberListRequest { Linearizable: true };
        if (await side.CallAsync(call))
        {
            CheckList(call, call.FirstIndex, call.Response<MemberListResponse>().Members);
        }
    }

    private bool Ever(ClientCall call, Func<ModelMembers, bool> holds) => side.Model.AnySince(call.LocalIndex, moment => holds(moment.Members));

    private Task ChangeOneAsync(SimClient client, int kind)
    {
        var member = Prng.Pick(Members.All);
        var learner = Members.All.Find(static one => !one.IsVoter);
        return kind switch
        {
            < 3 when learner is not null && Prng.Percent(_promotionPercent) => PromoteAsync(client, learner.Id),
            < 4 => AddAsync(client),
            < 6 when Prng.Percent(_removalPercent) => RemoveAsync(client, member.Id),
            < 8 => UpdateAsync(client, learner is not null && Prng.Percent(60) ? learner : member),
            8 when Prng.Percent(30) => PromoteAsync(client, member.Id),
            _ => ListAsync(client),
        };
    }

    private async Task AddAsync(SimClient client)
    {
        // Additions of unknown outcome may still happen.
        var open = _urls.Count(url => !side.Log.RefusedUrls.Contains(url)) + side.World.Setup.Members - Members.Removed.Count;
        if (_additionsLeft <= 0 || open >= MembersMax || _urls.Count >= 20)
        {
            return;
        }

        _additionsLeft--;
        var url = side.World.Cluster.NewMachine().PeerUrls[0];
        _urls.Add(url);
        var isLearner = Prng.Percent(_learnerPercent);
        var call = client.NewRootCall(new MemberAddRequest { PeerURLs = { url }, IsLearner = isLearner });
        var isDone = await ChangeAsync(call, status =>
            (status == ModelErrors.NotEnoughStarted && !isLearner && Ever(call, static members => !members.MayAddVoter))
            || (status == ModelErrors.TooManyLearners && isLearner && Ever(call, static members => members.Learners > 0))
            || (status == ModelErrors.MemberNotFound && isLearner && Members.Removed.Count > side.Model[call.SentIndex].Members.Removed.Count));
        if (isDone)
        {
            var response = call.Response<MemberAddResponse>();
            CheckChange(call, response.Members, members => members.Find(response.Member.ID) is { } added && added.PeerUrl == url && added.IsVoter != isLearner);
        }
        else if (call.Status == ModelErrors.NotEnoughStarted || call.Status == ModelErrors.TooManyLearners || call.Status == ModelErrors.Unhealthy)
        {
            _additionsLeft++;
            side.Log.RefusedUrls.Add(url);
            side.Judge.Require(!Members.All.Exists(member => member.PeerUrl == url), call, "was refused, but carried out");
        }
    }

    private async Task RemoveAsync(SimClient client, ulong id)
    {
        var call = client.NewRootCall(new MemberRemoveRequest { ID = id });
        if (await ChangeAsync(call, status => IsMissing(call, status, id)
            || (status == ModelErrors.NotEnoughStarted && Ever(call, members => !members.MayRemove(id)))))
        {
            CheckChange(call, call.Response<MemberRemoveResponse>().Members, members => members.Removed.Contains(id));
        }
    }

    private async Task UpdateAsync(SimClient client, ModelMember member)
    {
        var url = Prng.Pick(side.World.Cluster.Machines.Single(machine => machine.PeerUrls.Contains(member.PeerUrl)).PeerUrls);
        var call = client.NewRootCall(new MemberUpdateRequest { ID = member.Id, PeerURLs = { url } });
        if (await ChangeAsync(call, status => IsMissing(call, status, member.Id)))
        {
            CheckChange(call, call.Response<MemberUpdateResponse>().Members, members => members.Find(member.Id)?.PeerUrl == url);
        }
    }

    private async Task PromoteAsync(SimClient client, ulong id)
    {
        // The leader answers, and may be further behind than the member that was called.
        var call = client.NewRootCall(new MemberPromoteRequest { ID = id });
        if (await ChangeAsync(call, status => IsMissing(call, status, id) || status == ModelErrors.LearnerNotReady
            || (status == ModelErrors.NotLearner && Ever(call, members => members.Find(id) is not { IsListedLearner: true }))
            || (status == ModelErrors.NotEnoughStarted && Ever(call, static members => !members.MayPromote))))
        {
            CheckChange(call, call.Response<MemberPromoteResponse>().Members, members => members.Find(id) is { IsVoter: true });
        }
    }

    private bool IsMissing(ClientCall call, Status status, ulong id) => status == ModelErrors.MemberNotFound && Ever(call, members => members.Find(id) is null);

    private async Task<bool> ChangeAsync(ClientCall call, Func<Status, bool> hasReason)
    {
        var mayBeUnhealthy = call.SentAt < HealthyAfter || side.Judge.IsExcused(call);
        await side.Judge.DisturbAsync(call, side.Network.CallAsync(call));
        return side.Succeeded(call, status => hasReason(status) || (status == ModelErrors.Unhealthy && call.Request is MemberAddRequest or MemberRemoveRequest
            && (mayBeUnhealthy || side.Model[call.SentIndex].Members != Members || Members.All.Count == 2)));
    }

    private void CheckChange(ClientCall call, IList<Member> listed, Func<ModelMembers, bool> isDone)
    {
        if (!side.Model.AnySince(call.SentIndex + 1, moment => isDone(moment.Members)))
        {
            side.Judge.Fail("member changes", call, $"was acknowledged, but the members are {Members}");
        }

        CheckList(call, call.SentIndex + 1, listed);
    }

    private void CheckList(ClientCall call, int first, IList<Member> listed)
    {
        side.Judge.Count(call);
        var given = listed.Select(static member => (member.ID, member.PeerURLs[0], member.Name, member.IsLearner)).ToList();
        if (!side.Model.AnySince(first, moment =>
            moment.Members.All.Select(static member => (member.Id, member.PeerUrl, member.Name, member.IsListedLearner)).SequenceEqual(given)))
        {
            side.Judge.Fail("member changes", call, $"lists {string.Join(", ", listed.Select(static member => MessageText.Of(member)))}, but the members are {Members}");
        }
    }
}
