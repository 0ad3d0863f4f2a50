using Netcd.Base;
using Netcd.Server;
using Netcd.Server.Jobs.Joining;
using Netcd.Server.Loops;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Model;
using Netcd.Simulation.Running;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine;
using Netcd.Store.Storage;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>
/// Starts a cluster of one member from a restored backup, a recovered disk, or with <c>--force-new-cluster</c> from what a power
/// cut leaves of a member's disk. It must serve with the model's keys, and do so again after a restart.
/// </summary>
internal sealed class NewClusterCheck(World world, EtcdModel model, Prng prng)
{
    private const int ForcedPercent = 15;

    private readonly List<(SimDisk Disk, MemberOptions Options, long RevisionMin)> _sources = [];

    // What to check on a recovered disk in place of the model's revisions.
    private readonly Dictionary<SimDisk, Func<Member, string?>> _judges = [];

    /// <summary>In some runs, copies the disk of a member at a random time.</summary>
    public void Start()
    {
        if (prng.Percent(ForcedPercent))
        {
            world.Outside.After(world.Setup.Duration * (prng.Next(100) / 100.0), "look", CopyDisk);
        }
    }

    public void AddRestored(SimDisk disk, string directory, long revision) =>
        _sources.Add((disk, Options("default") with { DataDirectory = directory }, revision));

    public void AddRecovered(SimDisk disk, string name, Func<Member, string?> findFault)
    {
        _sources.Add((disk, Options(name), 0));
        _judges[disk] = findFault;
    }

    /// <summary>Runs when the model has all entries that the copies can have.</summary>
    public async Task FinishAsync()
    {
        foreach (var (disk, options, revisionMin) in _sources.ToList())
        {
            if (await StartAsync(disk, options, revisionMin) is { } revision)
            {
                world.Tally.Add(options.ForceNewCluster ? "clusters forced" : _judges.ContainsKey(disk) ? "clusters recovered" : "clusters restored");
                await StartAsync(disk, options with { ForceNewCluster = false }, revision);
            }
        }
    }

    private void CopyDisk()
    {
        var voters = world.Cluster.Running.Where(static run => run is { IsUp: true, IsServing: true, HasDamage: false, Member.IsLearner: false }).ToList();
        if (voters.Count > 0 && prng.Pick(voters) is var run)
        {
            // The log may have more, but its commit index is written lazily.
            var disk = run.Disk.CrashKeepNothing();
            var stored = BackendFile.Check(disk.Kill(), "/data/member/snap/db");
            _sources.Add((disk, Options(run.Machine.Name) with { ForceNewCluster = true }, model[(int)stored.Value].Revision));
        }
    }

    private MemberOptions Options(string name) => world.Setup.Options with
    {
        Name = name,
        StartMarksDirectory = "/marks",
        AutoCompaction = new(),
        AdvertisePeerUrls = [FlagDefaults.PeerUrl],
        InitialCluster = [new InitialMember(name, [FlagDefaults.PeerUrl])],
        Seed = prng.NextUInt64(),
        Log = new TraceLog(world),
        OnFatal = problem => world.Fail("new cluster", $"{name}: {problem}"),
    };

    // Returns the revision; null if the member has a reason not to start.
    private Task<long?> StartAsync(SimDisk disk, MemberOptions options, long revisionMin)
    {
        var done = new TaskCompletionSource<long?>();
        var process = new SimProcess(world.Scheduler, "new") { Pace = Paces.Healthy(prng) };
        process.Post("main", () => _ = world.GuardAsync(async () =>
        {
            var revision = await ServeAsync(options with { Disk = disk, Time = process.Time, Runtime = process }, process, revisionMin);
            process.Kill();
            world.Outside.Post("look", () => done.SetResult(revision));
        }));
        return done.Task;
    }

    private async Task<long?> ServeAsync(MemberOptions options, SimProcess process, long revisionMin)
    {
        Member member;
        try
        {
            member = Member.Open(options);
        }
        catch (MemberStartException refusal) when (options.ForceNewCluster && MayBeRefused(refusal))
        {
            world.Trace.Note($"refuses to start: {refusal.Message}");
            return null;
        }

        using (member)
        {
            // Whoever has had a log must not found a cluster on an empty directory, even after a power cut.
            var emptied = options with { Disk = ((SimDisk)options.Disk).CrashKeepNothing(), DataDirectory = "/empty" };
            if (new FormationPlanner(emptied).DecideAsync(CancellationToken.None).Exception?.InnerException?.Message.Contains("/marks/", StringComparison.Ordinal) != true)
            {
                world.Fail("new cluster", $"{options.Name} would found its cluster again after a loss of its data");
            }

            member.Start();
            await member.Ready;

            // The continuation may run in one of the member's loops, which cannot close it.
            var turn = new TaskCompletionSource();
            process.Post("main", turn.SetResult);
            await turn.Task;
            var revision = member.Store.CurrentRevision;
            var fault = member.Members is not [{ IsLearner: false } only] || only.Id != member.Id ? $"has {member.Members.Count} members"
                : _judges.TryGetValue((SimDisk)options.Disk, out var judge) ? judge(member)
                : revision < revisionMin || revision > model.Now.Revision ? $"has revision {revision}"
                : BackupCheck.CompareKeys(model, member.Store, revision);
            if (fault is not null)
            {
                world.Fail("new cluster", $"from the data of {options.Name}: {fault}");
            }

            return revision;
        }
    }

    // The copy may be from before a promotion, or from after a removal.
    private bool MayBeRefused(MemberStartException refusal) =>
        refusal.Message.EndsWith("it cannot form a new cluster", StringComparison.Ordinal) && world.Cluster.Machines.Count + model.Now.Members.Removed.Count > world.Setup.Members;
}
