using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Model;
using Netcd.Store.Leases;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>Checks that no lease ends early, and what members say about leases.</summary>
internal sealed class LeaseCheck(World world, EtcdModel model, AnswerJudge judge, ClientNetwork network)
{
    // A new leader adds two election timeouts to each lease: see ADR 4.
    private const long ExtensionSeconds = 2;

    // Longer leases do not end within a run.
    private const long TtlSecondsMax = 100_000;

    private readonly Dictionary<ModelLease, (TimeSpan Until, ClientCall By)> _promises = [];
    private readonly Dictionary<ModelLease, TimeSpan> _expiries = [];

    /// <summary>
    /// Whether a member still acts as the leader although it has a successor. It answers for leases without asking the
    /// others, as in etcd, until it finds out: see ADR 4.
    /// </summary>
    public bool HasDeposedLeader() => network.Links.Exists(link => link.Run is { IsOpen: true, Member: var member }
        && member.Lessor.IsPrimary && (member.Leader != member.Id || model.Now.Members.Removed.Contains(link.Id)
            || network.Links.Exists(other => other.Run.Member.Term > member.Term) || member.Term.Value < LastTerm));

    /// <summary>The term of the last entry.</summary>
    public ulong LastTerm { get; set; }

    /// <summary>Notes that a lease was granted or renewed. Its time counts from when the client asked.</summary>
    public void Promise(ModelLease lease, ClientCall by)
    {
        var until = by.SentAt + (TimeSpan.FromSeconds(Math.Min(lease.TtlSeconds, TtlSecondsMax)) / (1 + MemberRun.DriftMax));
        if (until > _promises.GetValueOrDefault(lease).Until)
        {
            _promises[lease] = (until, by);
            CheckEnd(lease);
        }
    }

    /// <summary>Called when a revocation that no client has asked for is applied.</summary>
    public void OnExpired(ModelLease lease)
    {
        world.Tally.Add("leases expired");
        _expiries[lease] = world.Now + world.Skipped;
        CheckEnd(lease);
    }

    /// <param name="call">The request.</param>
    /// <param name="response">Its answer.</param>
    /// <param name="mayBeStale">The value of <see cref="HasDeposedLeader"/> when the request was sent.</param>
    public void CheckRenewal(ClientCall call, LeaseKeepAliveResponse response, bool mayBeStale)
    {
        var id = ((LeaseKeepAliveRequest)call.Request).ID;
        var first = mayBeStale ? 0 : call.SentIndex;
        judge.Count(call);
        judge.Require(response.ID == id, call, "the answer is for another lease");
        if (response.TTL == 0)
        {
            CheckMissing(call, id, first);
        }
        else if (model.Leases.Within(id, first, model.Index) is not { } lease)
        {
            judge.Fail("leases", call, "was renewed, but had been revoked before");
        }
        else
        {
            judge.Require(response.TTL == lease.TtlSeconds, call, "the TTL is not the granted one");
            if (!HasClockStoodStill(call))
            {
                Promise(lease, call);
            }
        }
    }

    /// <inheritdoc cref="CheckRenewal"/>
    public void CheckTimes(ClientCall call, LeaseTimeToLiveResponse response, bool mayBeStale)
    {
        var request = (LeaseTimeToLiveRequest)call.Request;
        var first = mayBeStale ? 0 : call.SentIndex;
        judge.Count(call);
        if (response.GrantedTTL == 0)
        {
            judge.Require(response is { TTL: -1, Keys.Count: 0 }, call, "a missing lease has the TTL -1");
            CheckMissing(call, request.ID, first);
        }
        else if (model.Leases.Within(request.ID, first, model.Index) is not { } lease)
        {
            judge.Fail("leases", call, "has a TTL, but had been revoked before");
        }
        else if (response.GrantedTTL != lease.TtlSeconds || response.TTL > lease.TtlSeconds + ExtensionSeconds + SpreadSecondsMax())
        {
            judge.Fail("leases", call, $"has {response.TTL} of {response.GrantedTTL} s left, but was granted for {lease.TtlSeconds} s");
        }
        else if (!request.Keys ? response.Keys.Count > 0 : !model.AnySince(first, moment =>
            model.Keys.OfLease(lease.Id, moment.Revision) is var keys && keys.Count == response.Keys.Count
            && keys.TrueForAll(record => response.Keys.Contains(record.Key))))
        {
            judge.Fail("leases", call, $"never had the keys {MessageText.Of(response, itemsMax: 30)}");
        }
    }

    public void CheckList(ClientCall call, LeaseLeasesResponse response)
    {
        judge.Count(call);
        var listed = response.Leases.Select(static lease => lease.ID).Order().ToList();
        if (!Indexes(call.LocalIndex).Any(index => model.Leases.At(index).Select(static lease => lease.Id).Order().SequenceEqual(listed)))
        {
            judge.Fail("leases", call, $"the leases were never {string.Join(", ", listed)}");
        }
    }

    /// <summary>Whether a lease did not exist at some moment from an entry until now.</summary>
    public bool WasMissing(long id, int first) => Indexes(first).Any(index => model.Leases.Within(id, index, index) is null);

    // A new leader delays leases if more would expire together than it can revoke.
    private int SpreadSecondsMax() => model.Leases.All.Count >= new LessorOptions().RevokeRatePerSecond ? model.Leases.All.Count : 0;

    private IEnumerable<int> Indexes(int first) => Enumerable.Range(first, model.Index - first + 1);

    private void CheckMissing(ClientCall call, long id, int first)
    {
        if (!WasMissing(id, first))
        {
            judge.Fail("leases", call, "the lease was not found, but exists");
        }
    }

    // A leader whose clock has stood still cannot know that it was replaced meanwhile. No lease is safe against that.
    private bool HasClockStoodStill(ClientCall call) => network.EverLinked.Any(link => link.Run.Process.Time.StillUntil is var resumed
        && resumed > TimeSpan.Zero && resumed <= world.Now && resumed > call.SentAt - TimeSpan.FromSeconds(ExtensionSeconds));

    private void CheckEnd(ModelLease lease)
    {
        if (_expiries.TryGetValue(lease, out var ended) && _promises.TryGetValue(lease, out var promise) && ended < promise.Until)
        {
            judge.Fail("lease ends early", promise.By,
                $"sent at {promise.By.SentAt.TotalSeconds:F3} s for {lease.TtlSeconds} s, but entry {lease.RevokedAt} ended it at {ended.TotalSeconds:F3} s");
        }
    }
}
