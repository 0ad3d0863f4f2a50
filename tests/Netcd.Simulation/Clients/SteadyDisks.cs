using Google.Protobuf;
using Netcd.Base;
using Netcd.Proto.EtcdServer;
using Netcd.Server.Loops.Leading;
using Netcd.Simulation.Clients.Operations;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients;

/// <summary>
/// Checks progress under faults that no longer change. For a while each disk is sound, slow or hung, or leading makes a disk slow, or
/// all processes pause. One client writes, one renews a lease, and another lease is left alone.
/// </summary>
internal sealed class SteadyDisks(ClientSide side, KeyRequests requests, LeaseOperations leases, Prng prng)
{
    private const long TtlSeconds = LeaseOperations.ShortSecondsMax;

    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(TtlSeconds);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan QuickDisk = TimeSpan.FromMilliseconds(100);

    // A vote may wait for two syncs, of up to twice this time each.
    private static readonly TimeSpan VotingDisk = TimeSpan.FromMilliseconds(250);

    // A new leader extends a lease by two election timeouts. The rest is for its first entry and for the revocation.
    private static readonly TimeSpan EndMax = Ttl + TimeSpan.FromSeconds(2 + 2);

    private readonly SimClient _client = new(side, side.Root);
    private readonly HashSet<Term> _terms = [];
    private List<MemberLink> _voters = [];

    // The leader's term at the last look, if it stood still then with too many unwritten entries. And how many such terms have ended.
    private Term? _termAtLimit;
    private int _termsLostAtLimit;
    private TimeSpan _renewedAt;
    private TimeSpan _expiringSince;
    private bool _mayRenewalsWait;
    private (TimeSpan At, int Moves) _begun;

    // What leading does to a disk; null if nothing.
    private TimeSpan? _leadersDisk;

    private World World => side.World;

    private int PlannedMoves => _voters.Where(static link => link.Run.IsOpen).Select(static link => link.Run.Member.HandOver.Counts)
        .Sum(static counts => counts[(int)HandOverReason.Priority] + counts[(int)HandOverReason.SlowDisk]);

    public async Task RunAsync()
    {
        // An alarm refuses revocations, and a quarantine is a fault that changes.
        var percent = World.Setup.Has(Theme.Disks) || World.Setup.Has(Theme.Leases) || World.Setup.LeaderPriorities.Count > 1 ? 80 : 10;
        _voters = side.Serving.FindAll(link => side.Model.Now.Members.Find(link.Id) is { IsVoter: true });
        if (!prng.Percent(percent) || side.Judge.IsQuotaSmall || World.Setup.DamagesDatabase || _voters.Count == 0)
        {
            return;
        }

        var (renewed, abandoned) = (await leases.GrantAsync(_client, TtlSeconds), await leases.GrantAsync(_client, TtlSeconds));
        if (renewed == 0 || abandoned == 0 || !await leases.RenewAsync(_client, [renewed], _voters[0], Ttl / 6))
        {
            return;
        }

        World.Tally.Add(RareStates.SteadyFaults);
        (_renewedAt, _expiringSince) = (World.Now, World.Now);
        var paces = _voters.ConvertAll(static link => link.Run.Process.Pace);
        var end = World.Now + prng.WildTime(15_000, 40_000);
        Begin(end);
        await WorkAsync(renewed, abandoned, () => World.Now < end);

        // Each voter may lead and turn out to be slow. If leading makes it slow, or it has a priority, it may do so again after each rest.
        var rounds = _leadersDisk is null && World.Setup.LeaderPriorities.Count <= 1 ? 1
            : Enumerable.Range(0, 9).Count(rests => Enumerable.Range(1, rests).Sum(LeadPolicy.Rest) < 40);

        // A leader that stands still is deposed, as in etcd. The election may choose a member that has to hand over again.
        if (_terms.Count > (rounds * _voters.Count) + 2 + (2 * _termsLostAtLimit))
        {
            World.Fail("lead settles", $"{_terms.Count} terms had a leader, although the disks did not change");
        }

        World.Trace.Note($"the disks are sound again");
        _leadersDisk = null;
        _voters.Zip(paces).ToList().ForEach(static one => one.First.Run.Process.Pace = one.Second);
        await WorkAsync(renewed, abandoned, () => World.Now < end + Ttl / 2 || side.Model.Leases.Live(abandoned) is not null);
    }

    private void Begin(TimeSpan end)
    {
        // As in etcd, a renewal after a checkpoint needs an entry.
        _mayRenewalsWait = World.Setup.Options.LeaseCheckpoints;
        _begun = (World.Now, PlannedMoves);
        var forAll = prng.Next(10);
        if (forAll >= 8)
        {
            // A write takes up to twice as long. From 1.5 s on the lead would move anyway, as in etcd.
            _leadersDisk = TimeSpan.FromMilliseconds(prng.Pick([100, 600, 700]));
            World.Trace.Note($"fault: a leader's disk takes {_leadersDisk}");
            return;
        }

        foreach (var run in _voters.Select(static link => link.Run))
        {
            var kind = forAll < 3 ? forAll : prng.Pick([1, 2, 2, 3, 3, 3]);
            if (kind == 0)
            {
                _mayRenewalsWait = true;
                run.Process.Pause(2 * Ttl, stopsClock: false);
            }

            run.Process.DiskHangsUntil = kind == 1 ? end : TimeSpan.Zero;
            run.Process.Pace = kind == 2 ? run.Process.Pace with { Disk = prng.WildTime(20, 1500) } : run.Process.Pace;
            World.Trace.Note($"fault: {run.Machine.Name} {(kind == 0 ? "pauses" : kind == 1 ? "has a hung disk" : Paces.Describe(run.Process.Pace))}");
        }
    }

    private async Task WorkAsync(long renewed, long abandoned, Func<bool> goesOn)
    {
        while (goesOn() && World.Failure is null)
        {
            side.Judge.Disturb();
            side.Start(async () => _renewedAt = await leases.RenewAsync(_client, [renewed], prng.Pick(_voters), Ttl / 2) ? World.Now : _renewedAt);
            var put = side.NewCall(side.Root, prng.Pick(_voters), new PutRequest { Key = requests.Key(), Value = ByteString.CopyFromUtf8("v") });
            side.Start(() => side.WriteAsync(put));
            await World.DelayAsync(Step);
            Look(renewed, abandoned);
        }
    }

    private void Look(long renewed, long abandoned)
    {
        var runs = _voters.ConvertAll(static link => link.Run).FindAll(static run => run.IsOpen);
        var leader = runs.FindAll(static run => run.Member.Leader == run.Member.Id).MaxBy(static run => run.Member.Term);
        if (leader is null || _terms.Add(leader.Member.Term) || !IsQuick(leader) || runs.Count(IsQuick) <= _voters.Count / 2)
        {
            _expiringSince = World.Now;
        }

        if (leader is not null)
        {
            _termsLostAtLimit += _termAtLimit is { } term && term != leader.Member.Term ? 1 : 0;
            _termAtLimit = leader.Member.RaftLoop.Writes.IsFull ? leader.Member.Term : null;
        }

        if (_leadersDisk is { } slow)
        {
            runs.ForEach(run => run.Process.Pace = run.Process.Pace with { Disk = run == leader ? slow : TimeSpan.FromMilliseconds(1) });
        }

        // Raft promises no time for an election in which a needed vote can take longer than the timeout. One that needs a hung disk
        // must not have begun.
        var working = runs.FindAll(run => run.Process.DiskHangsUntil <= World.Now);
        if (leader is null && working.Count > _voters.Count / 2 && working.Count(static run => run.Process.Pace.Disk <= VotingDisk) <= _voters.Count / 2)
        {
            _renewedAt += Step;
        }

        // The evidence for a move may be half an election timeout old, and thus from before the fault (ADR 24).
        _mayRenewalsWait |= World.Now - _begun.At <= 3 * Step && PlannedMoves > _begun.Moves;

        // A member that has too many unwritten entries stands still.
        _mayRenewalsWait |= runs.Exists(static run => run.Member.RaftLoop.Writes.IsFull);
        if (side.Model.Leases.Live(renewed) is null && !World.Setup.Options.LeaseCheckpoints)
        {
            World.Fail("renewed lease", $"lease {renewed} has ended, although a client renewed it every {Step.TotalSeconds} s");
        }
        else if (World.Now - _renewedAt > Ttl && !_mayRenewalsWait)
        {
            World.Fail("renewed lease", $"no renewal of lease {renewed} was answered since {_renewedAt}, so a client would give it up");
        }
        else if (side.Model.Leases.Live(abandoned) is not null && World.Now - _expiringSince > EndMax)
        {
            World.Fail("abandoned lease", $"lease {abandoned} still lives, although one leader could write since {_expiringSince}");
        }
    }

    private bool IsQuick(MemberRun run) =>
        run.Process is var process && process.Pace.Disk <= QuickDisk && process.DiskHangsUntil <= World.Now && process.PausedUntil <= World.Now;
}
