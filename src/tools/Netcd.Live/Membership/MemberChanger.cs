using Netcd.Base;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live.Membership;

/// <summary>
/// Carries out a <see cref="ChangePlan"/>. It polls the members before each request, so a request whose answer was lost
/// is not made twice.
/// </summary>
public sealed class MemberChanger : IAsyncDisposable
{
    private const int PollsPerEntry = 5;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(200);

    // etcd refuses changes until its peers have been connected for 5 s. An election takes a few seconds more.
    private static readonly TimeSpan RefusalMax = TimeSpan.FromSeconds(30);

    private readonly EtcdClientOptions _client;
    private readonly MemberLinks _links;
    private readonly IChangeGuide _guide;

    // Of learners that do not answer at the URLs that they advertise, such as a load balancer's.
    private readonly HashSet<string> _ownUrls = new(StringComparer.Ordinal);

    /// <param name="client">The credentials, and the endpoint of at least one voter.</param>
    /// <param name="timeout">The time limit of one call.</param>
    /// <param name="guide">Receives the progress.</param>
    public MemberChanger(EtcdClientOptions client, TimeSpan timeout, IChangeGuide guide) =>
        (_client, _links, _guide) = (client, new MemberLinks(client, timeout, static _ => null), guide);

    /// <summary>Runs again and again while the operator is to start a member. It throws to end the change.</summary>
    public Func<CancellationToken, Task> Guard { get; set; } = static _ => Task.CompletedTask;

    /// <summary>The cluster that is meant, in hexadecimal digits; empty for that of any endpoint.</summary>
    public string ClusterId { get; init; } = "";

    /// <exception cref="MembershipException">No endpoint has a quorum.</exception>
    public Task<MemberRoll> SurveyAsync(CancellationToken cancellation) => new MemberPoll(_links).RunAsync(
        _client.Endpoints, (_, list) => ClusterId is "" || ClusterId == $"{list.Header.ClusterId:x}", cancellation);

    /// <summary>Waits until a cluster with this ID has a quorum.</summary>
    /// <param name="endpoints">Where to look, besides the client's endpoints.</param>
    /// <param name="cluster">The cluster's ID.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="MembershipException">One of the client's endpoints is of another cluster.</exception>
    public Task<MemberRoll> AwaitQuorumAsync(
        IEnumerable<string> endpoints, ulong cluster, CancellationToken cancellation)
    {
        return PollAsync(
            [.. _client.Endpoints, .. endpoints], Accepts, "Waiting for the recovered member to start", cancellation);

        bool Accepts(string endpoint, MemberListResponse list)
        {
            var isSame = list.Header.ClusterId == cluster;

            // The address of a lost member may have gone to another cluster, but the operator's endpoints are meant.
            return isSame || !_client.Endpoints.Contains(endpoint)
                ? isSame
                : throw new MembershipException(
                    $"{EndpointSecrets.Hide(endpoint)} is of cluster {list.Header.ClusterId:x}, but this is the "
                    + $"recovery of {cluster:x}. Leave that endpoint out, or add the members to its cluster with "
                    + "etcdctl member add");
        }
    }

    /// <summary>Returns a quorum at these endpoints that lists one of these members; null if there is none.</summary>
    public async Task<MemberRoll?> FindQuorumAsync(
        IReadOnlyList<string> endpoints, IReadOnlyList<ulong> members, CancellationToken cancellation)
    {
        try
        {
            return await new MemberPoll(_links).RunAsync(
                endpoints, (_, list) => list.Members.Any(one => members.Contains(one.ID)), cancellation);
        }
        catch (MembershipException)
        {
            return null;
        }
    }

    /// <exception cref="MembershipException">The cluster has refused a step.</exception>
    public async Task RunAsync(ChangePlan plan, CancellationToken cancellation)
    {
        var roll = plan.Roll;
        foreach (var (joins, leaves) in plan.Steps)
        {
            roll = await PollAsync(roll, cancellation);
            roll = joins is null ? roll : await JoinAsync(roll, joins, cancellation);
            roll = leaves is null ? roll : await RemoveAsync(roll, leaves, cancellation);
        }

        // The alarm of a member outlives it.
        if (roll.Members.Any(static one => one.Status?.Errors.Any(IsAlarm) == true))
        {
            _guide.Say("An alarm is still raised, and blocks writes. If its cause is gone, run");
            _guide.Say(roll.Etcdctl("alarm disarm"));
        }

        static bool IsAlarm(string error) => error.Contains("alarm:", StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync() => _links.DisposeAsync();

    private async Task<MemberRoll> JoinAsync(MemberRoll roll, NewMember joiner, CancellationToken cancellation)
    {
        if (roll.Find(joiner) is null)
        {
            roll = await RepeatAsync(
                roll, $"add {joiner}", now => now.Find(joiner) is not null,
                now => Leader(now).Cluster.MemberAddAsync(joiner.PeerUrls, isLearner: true, cancellation),
                cancellation);
            _guide.Say($"Added {joiner.Name} as the learner {roll.Find(joiner)?.Id:x}.");
        }

        var learner = roll.Find(joiner) ?? throw Gone(joiner);
        var ownUrl = _guide.FindOwnUrl(joiner);
        if (!learner.HasStarted)
        {
            _guide.AskToStart(roll.ClusterId, learner.Id, joiner, roll.InitialCluster(joiner));
        }

        roll = await CatchUpAsync(roll, learner.Id, joiner, ownUrl, cancellation);
        if (joiner.StaysLearner)
        {
            _guide.Say($"{joiner.Name} has caught up, and stays a learner.");
            return roll;
        }

        // The vote of a learner that has just failed could cost the quorum, so each attempt needs a new answer of it.
        roll = await RepeatAsync(
            roll, $"promote {joiner}", now => (now.Find(learner.Id) ?? throw Gone(joiner)).IsVoter,
            now => now.Find(learner.Id) is { Works: true }
                ? Leader(now).Cluster.MemberPromoteAsync(learner.Id, cancellation)
                : throw new EtcdException(StatusCode.Unavailable, "it does not answer"),
            cancellation);
        _guide.Say($"Promoted {joiner.Name}. The cluster has {roll.Voters.Count} voters.");
        return roll;
    }

    // etcd is content with 90 % of the log. Here the learner must have applied what was committed a poll earlier.
    private async Task<MemberRoll> CatchUpAsync(
        MemberRoll roll, ulong id, NewMember joiner, string? ownUrl, CancellationToken cancellation)
    {
        var polls = 0;
        for (var goal = ulong.MaxValue; ; roll = await PauseAndPollAsync(roll, cancellation))
        {
            var learner = roll.Find(id) ?? throw Gone(joiner);
            var committed = roll.Voters.Max(static one => one.Status?.RaftIndex);
            var applied = learner.Works ? learner.Status?.RaftAppliedIndex : null;
            var urls = string.Join(',', learner.Listed.ClientURLs);
            if (learner is { HasStarted: true, Works: false } && ownUrl is not null)
            {
                _ownUrls.Add(ownUrl);
            }

            _guide.CatchUp(
                applied is not null ? $"Waiting for {joiner.Name} to catch up"
                    : learner.HasStarted ? $"Waiting for {joiner.Name} to answer at {urls}"
                    : $"Waiting for {joiner.Name} to start and receive the data",
                $"A large database takes minutes. See in the log of {joiner.Name} that it runs, and not on the data of "
                + $"an earlier member. To give up, press Ctrl-C, and run {roll.Etcdctl($"member remove {id:x}")}",
                applied ?? 0,
                committed ?? 0);
            if (applied >= goal)
            {
                return roll;
            }

            goal = committed ?? ulong.MaxValue;
            if (++polls % PollsPerEntry == 0)
            {
                await AppendEntryAsync(roll, cancellation);
                await (learner.HasStarted ? Task.CompletedTask : Guard(cancellation));
            }
        }
    }

    private async Task<MemberRoll> RemoveAsync(MemberRoll roll, PolledMember old, CancellationToken cancellation)
    {
        if (roll.Find(old.Id) is { IsLeader: true })
        {
            roll = await RepeatAsync(
                roll, $"move the leadership away from {old}", now => now.Find(old.Id) is not { IsLeader: true },
                MoveLeaderAsync, cancellation);
            _guide.Say($"Moved the leadership away from {old}.");
        }

        // The member that is removed may exit before it answers. With --leader-priority, it may lead again by now.
        roll = await RepeatAsync(
            roll, $"remove {old}", now => now.Find(old.Id) is null,
            async now =>
            {
                await (now.Find(old.Id) is { IsLeader: true } ? MoveLeaderAsync(now) : Task.CompletedTask);
                await _links.Of(Staying(now, old).Endpoint).Cluster.MemberRemoveAsync(old.Id, cancellation);
            },
            cancellation);
        _guide.Say($"Removed {old}.");
        return roll;

        Task MoveLeaderAsync(MemberRoll now) => _links.Of(now.Find(old.Id)?.Endpoint ?? old.Endpoint).Maintenance
            .MoveLeaderAsync(Staying(now, old).Id, cancellationToken: cancellation);
    }

    private static PolledMember Staying(MemberRoll roll, PolledMember old)
    {
        var staying = roll.Voters.Where(one => one.Id != old.Id).ToList();
        return staying.Count(static one => one.Works) > staying.Count / 2
            && staying.Where(static one => one.Works).MaxBy(static one => one.Status?.RaftAppliedIndex) is { } best
                ? best
                : throw new EtcdException(StatusCode.Unavailable, "too few other voters work");
    }

    private async Task<MemberRoll> RepeatAsync(
        MemberRoll roll, string what, Func<MemberRoll, bool> isDone, Func<MemberRoll, Task> request,
        CancellationToken cancellation)
    {
        var start = _client.Time.GetTimestamp();
        Exception? refusal = null;
        while (!isDone(roll))
        {
            if (refusal is not null && (!MayPass(refusal) || _client.Time.GetElapsedTime(start) > RefusalMax))
            {
                var learners = refusal is EtcdException error && error.Is(EtcdErrors.TooManyLearners)
                    ? $". Promote or remove {string.Join(", ", roll.Members.Except(roll.Voters))}, and run this again"
                    : "";
                throw new MembershipException($"cannot {what}: {MemberLinks.TextOf(refusal)}{learners}", refusal);
            }

            try
            {
                await request(roll);
            }
            catch (Exception problem) when (MemberLinks.IsFailure(problem))
            {
                refusal = problem;
                _guide.Wait($"Waiting until the cluster is ready to {what}");
            }

            roll = await PauseAndPollAsync(roll, cancellation);
        }

        return roll;
    }

    private static bool MayPass(Exception problem) => problem is EtcdException error
        && (error.Code is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Canceled
            || error.Is(EtcdErrors.MemberNotEnoughStarted) || error.Is(EtcdErrors.LearnerNotReady)
            || error.Is(EtcdErrors.NotLeader) || error.Is(EtcdErrors.BadLeaderTransferee));

    private static MembershipException Gone(NewMember joiner) => new($"somebody has removed {joiner} meanwhile");

    // A follower forwards a promotion without the user of a certificate, and the leader then refuses it.
    private EtcdClient Leader(MemberRoll roll) => _links.Of(
        roll.Members.Where(static one => one.IsLeader).MaxBy(static one => one.Status?.RaftTerm)?.Endpoint
        ?? roll.Endpoint);

    // After a snapshot, Go etcd believes that it has applied nothing until the next entry arrives. If the log is long,
    // it refuses its own publication as "too many requests". Listing the alarms makes an entry, and changes nothing.
    private async Task AppendEntryAsync(MemberRoll roll, CancellationToken cancellation)
    {
        try
        {
            await Leader(roll).Maintenance.AlarmListAsync(cancellation);
        }
        catch (Exception problem) when (MemberLinks.IsFailure(problem))
        {
            // The next poll shows what is wrong, and a later one tries again.
        }
    }

    private async Task<MemberRoll> PauseAndPollAsync(MemberRoll last, CancellationToken cancellation)
    {
        await Task.Delay(PollPause, _client.Time, cancellation);
        return await PollAsync(last, cancellation);
    }

    // After a recovery, former members may still answer at these endpoints, with the same cluster ID.
    private Task<MemberRoll> PollAsync(MemberRoll last, CancellationToken cancellation) => PollAsync(
        [
            last.Endpoint, .. last.Voters.Where(static one => one.Works).Select(static one => one.Endpoint),
            .. _client.Endpoints, .. _ownUrls,
        ],
        (_, list) => list.Header.ClusterId == last.ClusterId && list.Members.Any(one => last.Find(one.ID) is not null),
        "Waiting for a quorum",
        cancellation);

    private async Task<MemberRoll> PollAsync(
        string[] endpoints, Func<string, MemberListResponse, bool> accepts, string reason,
        CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                return await new MemberPoll(_links).RunAsync(endpoints, accepts, cancellation);
            }
            catch (MembershipException problem) when (problem.MayPass)
            {
                _guide.Wait(reason);
                await Task.Delay(PollPause, _client.Time, cancellation);
            }
        }
    }
}
