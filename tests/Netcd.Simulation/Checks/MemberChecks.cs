using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;
using Netcd.State.Machine;
using Netcd.State.Machine.Membership;
using Netcd.Store.Checksums;
using Netcd.Store.Storage;

namespace Netcd.Simulation.Checks;

/// <summary>Looks inside the members: at each start, before each crash, after snapshots, in compactions, at random times, and at the end.</summary>
internal sealed class MemberChecks(World world, Prng prng)
{
    private const string DatabasePath = "/data/member/snap/db";

    private readonly Agreement _agreement = new(world);
    private readonly Recovery _recovery = new(world);
    private readonly Bounds _bounds = new(world);
    private readonly CrashStates _crashStates = new(world);
    private readonly DefragmentChecks _defragmentations = new(world, new Prng(world.Seed + 1));
    private readonly HandOverChecks _handOvers = new(world);
    private TimeSpan _nextAudit;

    public void Start()
    {
        new RaftRules(world).Start();
        new RewriteBudget(world).Start();
        new TrafficBudget(world).Start();
        new StateChecks(world).Start();
        _defragmentations.Start();
        _handOvers.Start();
        world.Cluster.Applying += _agreement.BeforeEntry;
        world.Cluster.Applying += _recovery.BeforeEntry;
        world.Landmarks.Reached += AuditSoon;
        world.Landmarks.Reached += WatchInstalledFile;
        world.Landmarks.Reached += new TornLogs(world, prng.Fork()).OnLandmark;
        world.Cluster.Interrupting += Audit;
        world.Cluster.Crashed += _crashStates.Keep;
        world.Cluster.Opened += run =>
        {
            CheckFile(run.Machine);
            CheckFreePages(run);
            _recovery.AtStart(run);
            _agreement.AtStart(run);
            Audit(run);
        };
        PlanLook();
    }

    /// <summary>Compares the members when all is quiet, and stops them in order.</summary>
    public async Task FinishAsync()
    {
        await _bounds.CheckFreeingAsync();
        await _defragmentations.FinishAsync();
        var convergence = new Convergence(world);
        while (!convergence.IsReached() || !_handOvers.IsBestLeading()
            || world.Cluster.Running.Any(run => run.Member.Store.IsCompacting || !Bounds.IsAtRest(run)))
        {
            await world.DelayAsync(TimeSpan.FromMilliseconds(100));
        }

        foreach (var run in world.Cluster.Running)
        {
            Audit(run);
            _agreement.CompareHash(run);
            world.Tally.Add(RareStates.YieldingJobs, run.Member.Store.Backend.Options.LogSyncs.Rests > 0 ? 1 : 0);
        }

        _crashStates.Write();
        if (prng.Percent(25))
        {
            var run = prng.Pick(world.Cluster.Running.ToList());
            run.Stop();
            while (run.IsUp)
            {
                await world.DelayAsync(TimeSpan.FromMilliseconds(10));
            }

            CheckFile(run.Machine);
        }
    }

    /// <summary>Says what <see cref="FinishAsync"/> still waits for.</summary>
    public string DescribeUnfinished() => string.Concat(
        _defragmentations.DescribeUnfinished(),
        _handOvers.DescribeUnfinished(),
        string.Concat(world.Cluster.Running.Where(static run => !Bounds.IsAtRest(run)).Select(Bounds.DescribeUse)),
        new Convergence(world).Describe());

    private static string Describe(IEnumerable<ClusterMember> members) => string.Join(
        "; ", members.Select(static member => $"{member.Id} {member.Name} {string.Join(',', member.PeerUrls)}{(member.IsLearner ? " learner" : "")}"));

    private void PlanLook() => world.Outside.After(prng.WildTime(300, 4000), "look", () =>
    {
        var running = world.Cluster.Running.ToList();
        running.ForEach(_bounds.Check);
        if (running.Count > 0 && prng.Pick(running) is var run)
        {
            Audit(run);
            _agreement.CompareHash(run);
            run.Process.Post("look", () => _ = world.GuardAsync(() => CheckRaftStatusAsync(run)));
        }

        PlanLook();
    });

    // What /debug/vars shows.
    private async Task CheckRaftStatusAsync(MemberRun run)
    {
        if (run.IsOpen && await run.Member.DescribeRaftAsync() is { } text && JsonNode.Parse(text) is var status
            && ((string?)status?["id"] != $"{run.Member.Id}" || (ulong?)status["applied"] > (ulong?)status["commit"]))
        {
            world.Fail("raft status", $"{run.Machine.Name} shows {text}");
        }
    }

    private void AuditSoon(MemberRun run, string place)
    {
        if (place == "applyAfterOpenSnapshot" || (place == "compactAfterCommitBatch" && world.Now >= _nextAudit))
        {
            _nextAudit = world.Now + prng.WildTime(200, 2000);
            world.Outside.After(prng.WildTime(0.1, 50), "look", () =>
            {
                if (run is { IsUp: true, IsOpen: true })
                {
                    Audit(run);
                }
            });
        }
    }

    private void Audit(MemberRun run)
    {
        if (run.HasDamage)
        {
            return;
        }

        var (member, name) = (run.Member, run.Machine.Name);
        world.Tally.Add("audits");
        if (StoreAudit.FindDifference(member) is { } difference)
        {
            world.Fail("index equals file", $"{name}: {difference}");
        }

        var (stored, known) = (Describe(new MembershipStore(member.Store.Backend).Read().Members), Describe(member.Members));
        if (stored != known)
        {
            world.Fail("members equal file", $"{name} has [{known}], but its database has [{stored}]");
        }
    }

    // The audit compares the loaded index and leases with the records. This does the same for the free pages.
    private void CheckFreePages(MemberRun run)
    {
        if (!run.Member.Store.State.IsUnchecked || run.HasDamage)
        {
            return;
        }

        world.Tally.Add("starts from a checkpoint");
        world.Tally.Add("starts from a checkpoint during a compaction", run.Member.Store.IsCompacting ? 1 : 0);
        using var copy = BboltDatabase.Open(run.Disk.Kill(), DatabasePath, new BboltOptions { NoLock = true, DefersFreePages = true });
        if (!copy.TryLoadFreePages() || copy.Check().Count > 0)
        {
            world.Fail("free pages", $"{run.Machine.Name}: the stored map is missing or wrong: {string.Join("; ", copy.Check().Take(3))}");
        }
    }

    // The old backend is closed later, and must leave the file alone.
    private void WatchInstalledFile(MemberRun run, string place)
    {
        if (place != "applyAfterOpenSnapshot")
        {
            return;
        }

        var installed = CheckFile(run.Machine);
        world.Outside.After(prng.WildTime(100, 1000), "look", () =>
        {
            if (run is { IsUp: true, HasDamage: false } && CheckFile(run.Machine) is var stored && stored < installed)
            {
                world.Fail("whole file", $"{run.Machine.Name} has installed snapshot {installed}, but its file ends with entry {stored}");
            }
        });
    }

    // Returns the last entry that the file has.
    private LogIndex CheckFile(Machine machine)
    {
        try
        {
            // On a copy, so that the planned failures of the disk are left to the member.
            if (world.DatabaseDamages.IsSuspect(machine))
            {
                return LogIndex.Zero;
            }

            using (var database = BboltDatabase.Open(machine.Disk.Kill(), DatabasePath, new BboltOptions { ReadOnly = true }))
            {
                SealCheck.Run(database);
            }

            return BackendFile.Check(machine.Disk.Kill(), DatabasePath);
        }
        catch (CorruptionException damage)
        {
            world.Fail("whole file", $"{machine.Name}: {damage.Message}");
            return LogIndex.Zero;
        }
    }
}
