using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.Store.Storage;
using Netcd.Wal;
using static Netcd.Simulation.Faults.DatabaseFiles;

namespace Netcd.Simulation.Faults;

/// <summary>
/// In some runs, damages synced databases while clients work: up to three times, at any members, whether they run or not. The clients'
/// model finds wrong answers and lost writes. This checks the rest: no sound member goes into quarantine, no restart forgets one, and
/// it ends unless it needs an operator. In other runs, it takes away checksums, as a commit of etcd does.
/// </summary>
internal sealed class DatabaseDamages(World world, Prng prng)
{
    private const int SectorBytes = 512;

    private readonly bool _erasesSeals = prng.Percent(15);

    // The machines whose databases may be damaged now, each with its last repair before that.
    private readonly Dictionary<Machine, DateTimeOffset?> _suspects = [];

    // Also those whose damage was harmless. They may have hashed it.
    private readonly HashSet<Machine> _unrepaired = [];
    private readonly HashSet<Machine> _lifted = [];
    private readonly Dictionary<Machine, int> _strikes = [];
    private int _crashesLeft = 3;

    /// <summary>Whether the run damages databases. The checks that raise the CORRUPT alarm are off then.</summary>
    public bool IsOn => world.Setup.DamagesDatabase && !world.OtherReleases.DeletesSnapshotFiles && world.Request.CrashStatesFolder is null;

    /// <summary>Whether a database may wait for its repair.</summary>
    public bool HasSuspect => _suspects.Keys.Any(static machine => !machine.IsRemoved);

    /// <summary>Whether checks must not read a machine's database.</summary>
    public bool IsSuspect(Machine machine) => _suspects.ContainsKey(machine);

    /// <summary>Whether a machine's hashes may be of damaged bytes.</summary>
    public bool MayHashDamage(Machine machine) => _unrepaired.Contains(machine);

    public void Start()
    {
        world.Cluster.Opened += OnOpened;
        world.Cluster.Applying += OnApplying;
        for (var left = IsOn ? prng.Pick([0, 1, 1, 1, 2, 2, 3]) : 0; left > 0; left--)
        {
            var (at, choice, earlier) = (world.Setup.Duration * (prng.Next(10, 95) / 100.0), prng.Next(840), Array.Empty<byte>());
            Machine? machine = null;
            world.Outside.After(at * (prng.Next(50, 99) / 100.0), "look", () =>
                earlier = Content(machine = world.Cluster.Machines[choice % world.Cluster.Machines.Count]));
            world.Outside.After(at, "fault", () => Damage(machine!, earlier)); // The look comes first.
        }
    }

    public void BeforeStart(Machine machine)
    {
        if (machine.Disk.FileExists(Layout.Fetched))
        {
            CrashSoon(machine, changesMax: 20);
        }
        else if (_erasesSeals && !_unrepaired.Contains(machine) && world.HealedAt is null && prng.Percent(50) && Content(machine).Length > 0)
        {
            world.Tally.Add("checksums erased", TryEraseSeal(machine) ? 1 : 0);
        }
    }

    /// <summary>Called when a member asks to be opened again.</summary>
    public void OnReopen(MemberRun run)
    {
        var (machine, mark) = (run.Machine, run.Member.Damage.Mark);
        if (!_unrepaired.Contains(machine))
        {
            world.Fail("quarantine", $"{machine.Name} is sound, but finds: {mark.Database}");
        }
        else if (!mark.IsQuarantined)
        {
            world.Tally.Add(RareStates.SoundAgain);
            _lifted.Add(machine);
        }
        else if (!DamageMark.Read(run.Disk.CrashKeepNothing(), Layout).IsQuarantined)
        {
            world.Fail("quarantine", $"{machine.Name} would forget its quarantine in a power cut");
        }
        else
        {
            world.Tally.Add(run.Member.State.LacksDatabase ? "databases fetched" : "quarantines of running members");
        }
    }

    /// <summary>Runs when all members serve. Waits until each damage has been repaired, or has turned out to be harmless.</summary>
    public async Task SettleAsync()
    {
        var convergence = new Convergence(world);

        // Nothing may ever read the damaged page, except the scrub.
        while (_suspects.Keys.Where(static machine => !machine.IsRemoved).ToList() is [_, ..] open
            && !(convergence.IsReached() && open.TrueForAll(IsWhole)))
        {
            await world.DelayAsync(TimeSpan.FromMilliseconds(200));
        }

        // A commit may reuse a free page with a bad sector, and the clients of the last round expect no quarantine.
        foreach (var machine in _suspects.Keys.Where(static machine => !machine.IsRemoved).ToList())
        {
            world.Tally.Add("harmless damages");
            machine.Disk.MendBlocks(Layout.Database);
            _suspects.Remove(machine);
        }

        if (_strikes.Count > 0)
        {
            world.CalmAt = world.Now;
        }

        await convergence.WaitAsync();
    }

    /// <summary>
    /// Whether a member is right to stay in quarantine: its damage has returned, or no member that serves can vouch for a database.
    /// </summary>
    public bool NeedsOperator()
    {
        var members = world.Cluster.Running.Where(static run => !run.Machine.IsRemoved).ToList();
        var (sick, serving) = (members.FindAll(static run => run.Member.State.LacksDatabase), members.FindAll(static run => run.IsServing));
        serving.RemoveAll(IsStranded);
        var hasSource = serving.Count >= 2 || serving.Exists(static run => run.Member.Store.Backend.IsConfirmed);
        return sick.Count > 0 && sick.TrueForAll(run => !IsSoundAgain(run)
            && (!hasSource || (run.Member.Damage.Obstacle == RepairObstacle.Returned && _strikes[run.Machine] > 1)));
    }

    /// <summary>Whether a member needs a snapshot from a leader in quarantine, which can send none.</summary>
    public bool IsStranded(MemberRun run) => world.Cluster.Running.Any(leader =>
        leader.Member.State.LacksDatabase && leader.Member.Leader == leader.Member.Id && NeedsSnapshot(run, leader));

    public string Describe() => string.Concat(_suspects.Keys.Select(static machine =>
        $"{machine.Name} waits for a repair ({(machine.Run is { IsOpen: true } run ? run.Member.Damage.Obstacle : null)})\n"));

    /// <summary>Damages a database. Without wrong bytes, the block cannot be read.</summary>
    public void Strike(Machine machine, long at, byte[] wrong, string what, bool isCached)
    {
        var repaired = DamageMark.Read(machine.Disk.Kill(), Layout).RepairedAt;
        world.Tally.Add(RareStates.SecondDamage, repaired is null ? 0 : 1);
        machine.Spoil(Layout.Database, at, wrong, what, isCached);
        _suspects[machine] = repaired;
        _strikes[machine] = _strikes.GetValueOrDefault(machine) + 1;
        _unrepaired.Add(machine);
        _lifted.Remove(machine);
    }

    // The follower's log ends before the leader's begins, or has another leader's entry there.
    private static bool NeedsSnapshot(MemberRun follower, MemberRun leader)
    {
        var (own, offered) = (follower.Member.RaftLog, leader.Member.RaftLog);
        var before = offered.FirstIndex.Previous;
        return own.LastIndex < before || (own.TryGetTerm(before, out var term) && offered.TryGetTerm(before, out var wanted) && term != wanted);
    }

    private static bool IsSoundAgain(MemberRun run) => run.Member.Damage.Mark.ShowsInChecksums && IsWhole(run.Machine) && IsSealed(run.Machine)
        && BackendFile.Check(run.Disk.Kill(), Layout.Database) >= Recovery.NewestSnapshotOn(run.Disk);

    private static int VotersOf(MemberRun run) => run.Member.Core.Cluster.Configuration.Voters.Count;

    private void Damage(Machine machine, byte[] earlier)
    {
        var bytes = Content(machine);
        var page = Backend.NewDatabasePageBytes;

        // The clients' model does not know what the only voter refuses.
        var hasVoters = world.Cluster.Members.Count(one => !one.IsLearner && !world.Cluster.IsRemoved(one.Id)) >= 2
            && (machine.Run is { IsOpen: true } run ? VotersOf(run) >= 2 : !world.ChangesMembers);
        if (world.HealedAt is not null || bytes.Length == 0 || !hasVoters || IsSuspect(machine) || machine.IsRemoved || !IsSealed(machine)
            || !world.LogDamages.AreLogsWhole() || !WriteAheadLog.Exists(machine.Disk.CrashKeepNothing(), Layout.Wal))
        {
            return;
        }

        var used = Enumerable.Range(0, bytes.Length).Where(at => bytes[at] != 0).ToList();
        var changed = Enumerable.Range(0, Math.Min(bytes.Length, earlier.Length) / page)
            .Where(one => !bytes.AsSpan(one * page, page).SequenceEqual(earlier.AsSpan(one * page, page))).ToList();
        var (at, kind) = (prng.Percent(50) && LiveValue(machine, prng) is { } value ? value.At : prng.Pick(used), prng.Next(100));
        var sector = new byte[SectorBytes];
        prng.Fill(prng.Percent(50) ? sector : []);
        (at, var wrong, var what) = kind < 25 && changed.Count > 0 && prng.Pick(changed) * page is var lost
            ? (lost, earlier[lost..(lost + page)], "lost writes of pages")
            : kind is >= 25 and < 45 ? (at, [], "unreadable blocks of databases")
            : kind < 60 ? (at / SectorBytes * SectorBytes, sector, "damaged sectors of databases")
            : (at, [(byte)(bytes[at] ^ (1 << prng.Next(8)))], "flipped bits in databases");

        // That is also what a member sees of SIGBUS.
        if (prng.Percent(30))
        {
            machine.End(Ending.Killed);
        }

        Strike(machine, at, wrong, what, isCached: prng.Percent(50));
        if (wrong.Length == 0 && prng.Percent(50))
        {
            world.Outside.After(prng.WildTime(100, 10_000), "fault", () => machine.Disk.MendBlocks(Layout.Database));
        }
    }

    private void OnApplying(MemberRun run, Entry entry)
    {
        if (entry.Type == EntryType.ConfChange && _suspects.Count > 0 && VotersOf(run) <= 2
            && ConfChangeCodec.Read(entry.Data.Span) is { Type: ConfChangeType.RemoveNode } removal
            && run.Member.Core.Cluster.Configuration.Voters.Contains(removal.MemberId)
            && _suspects.Keys.Any(machine => machine.Id != removal.MemberId && run.Member.Core.Cluster.Configuration.Voters.Contains(machine.Id)))
        {
            world.End("damaged members that become the only voter");
        }
    }

    private void OnOpened(MemberRun run)
    {
        var (machine, mark) = (run.Machine, run.Member.Damage.Mark);
        if (run.Member.State.LacksDatabase && !_unrepaired.Contains(machine))
        {
            world.Fail("quarantine", $"{machine.Name} is sound, but finds at its start: {mark.Database}");
        }
        else if (run.Member.State.LacksDatabase)
        {
            world.Tally.Add("starts in quarantine");
            CrashSoon(machine, changesMax: 80);
        }
        else if (_suspects.TryGetValue(machine, out var before) && mark.RepairedAt != before)
        {
            world.Tally.Add("repairs");
            _suspects.Remove(machine);
            _unrepaired.Remove(machine);
            if (!run.Disk.FileExists(Layout.Damaged))
            {
                world.Fail("repair", $"{machine.Name} has not kept its damaged database");
            }
        }
        else if (_lifted.Remove(machine) && (!IsWhole(machine) || run.Member.Store.State.IsUnchecked))
        {
            world.Fail("quarantine", $"{machine.Name} has left its quarantine with a damaged database, or with its old index");
        }
    }

    private void CrashSoon(Machine machine, int changesMax)
    {
        if (world.HealedAt is null && _crashesLeft > 0 && prng.Percent(60))
        {
            _crashesLeft--;
            world.Tally.Add("crashes planned in a repair");
            machine.EndAtChange(prng.Next(changesMax), prng.Pick([Ending.Killed, Ending.PowerCut]));
        }
    }
}
