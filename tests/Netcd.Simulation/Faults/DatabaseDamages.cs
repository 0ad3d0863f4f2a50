using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Server.Boot;
using Netcd.Server.Damage;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;
using Netcd.Store.Checksums;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Faults;

/// <summary>
/// In some runs, damages the synced database of one member of three or more, whether it runs or not. The clients' model finds wrong
/// answers and lost writes. This checks the rest: no other member goes into quarantine, no restart forgets one, and the database is
/// repaired unless the damage is harmless. In other runs, it takes away checksums, as a commit of etcd does.
/// </summary>
internal sealed class DatabaseDamages(World world, Prng prng)
{
    private const int SectorBytes = 512;
    private static readonly DataLayout Layout = new("/data", null);

    private readonly bool _erasesSeals = prng.Percent(15);
    private Machine? _victim;
    private int _crashesLeft = 3;

    // The victim's file a while before the damage.
    private byte[] _earlier = [];

    /// <summary>Whether the run damages a database. The checks that raise the CORRUPT alarm are off then.</summary>
    private bool IsOn => world.Setup.DamagesDatabase && !world.ChangesMembers && !world.OtherReleases.DeletesSnapshotFiles
        && world.Request.CrashStatesFolder is null;

    /// <summary>The machine whose database may be damaged now; null if there is none.</summary>
    private Machine? Suspect { get; set; }

    /// <summary>Whether checks must not read a machine's database, or trust its hashes.</summary>
    public bool IsSuspect(Machine machine) => machine == Suspect;

    public bool WasDamaged(Machine machine) => machine == _victim;

    /// <summary>Whether a database waits for its repair. A majority must stay sound meanwhile.</summary>
    public bool HasSuspect => Suspect is not null;

    /// <summary>The machine whose log was damaged while it ran. A power cut can undo the deletion of that file.</summary>
    public Machine? WithDamagedLog { get; private set; }

    public void Start()
    {
        world.Cluster.Opened += OnOpened;
        var at = world.Setup.Duration * (prng.Next(10, 80) / 100.0);
        if (IsOn && prng.Percent(80))
        {
            var machine = prng.Next(world.Setup.Members);
            world.Outside.After(at * (prng.Next(50, 99) / 100.0), "look", () => _earlier = Content(world.Cluster.Machines[machine]));
            world.Outside.After(at, "fault", () => Damage(world.Cluster.Machines[machine]));
        }
    }

    public void BeforeStart(Machine machine)
    {
        if (machine.Disk.FileExists(RepairFiles.FetchedIn(Layout)))
        {
            CrashSoon(machine, changesMax: 20);
        }
        else if (_erasesSeals && machine != _victim && world.HealedAt is null && prng.Percent(50) && Content(machine).Length > 0)
        {
            EraseSeal(machine);
        }
    }

    /// <summary>Called when a member asks to be opened again.</summary>
    public void OnReopen(MemberRun run)
    {
        world.Tally.Add(run.Member.State.LacksDatabase ? "databases fetched" : "quarantines of running members");
        if (run.Machine != _victim)
        {
            world.Fail("quarantine", $"{run.Machine.Name} is sound, but finds: {run.Member.Damage.Mark.Database}");
        }
        else if (!DamageMark.Read(run.Disk.CrashKeepNothing(), Layout).IsQuarantined)
        {
            world.Fail("quarantine", $"{run.Machine.Name} would forget its quarantine in a power cut");
        }
    }

    /// <summary>Runs after the faults, when all members serve.</summary>
    public async Task FinishAsync()
    {
        var convergence = new Convergence(world);
        if (IsOn && _victim is null && prng.Percent(60))
        {
            await DamageWithoutSealAsync(prng.Pick(world.Cluster.Machines));
        }
        else if (IsOn && _victim is null && prng.Pick(world.Cluster.Machines) is var idle && IsSealed(idle) && LiveValue(idle, Content(idle)) is { } at)
        {
            // Busy clients soon have a page rewritten. Here only the scrub can help.
            world.CalmAt = null;
            Strike(idle, at, prng.Percent(30) ? [] : [(byte)~Content(idle)[at]], "damaged values of idle members", isCached: true);
        }

        // Nothing may ever read the damaged page, except the scrub.
        while (Suspect is { } machine && (!convergence.IsReached() || !IsWhole(machine)))
        {
            await world.DelayAsync(TimeSpan.FromMilliseconds(200));
        }

        // A snapshot would find a bad sector in a free page, and the clients of the last round expect no quarantine.
        Suspect?.Disk.MendBlocks(Layout.Database);
        world.Tally.Add("harmless damages", Suspect is null ? 0 : 1);
        Suspect = null;
        if (_victim is not null)
        {
            world.CalmAt = world.Now;
        }

        await convergence.WaitAsync();
        await (world.Setup.DamagesDatabase ? DamageLogAsync(prng.Pick(world.Cluster.Running.ToList())) : Task.CompletedTask);
    }

    public string Describe() => $"{Suspect?.Name ?? "nobody"} waits for a repair ({Suspect?.Run?.Member.Damage.Obstacle})\n";

    private static byte[] Content(Machine machine, string? path = null)
    {
        var disk = machine.Disk.Kill();
        if (!disk.FileExists(path ??= Layout.Database))
        {
            return [];
        }

        using var file = disk.Open(path, DiskOpenMode.Read);
        var bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }

    // In the cache and on the medium.
    private static bool IsWhole(Machine machine) =>
        machine.Run?.Member.Store.Backend.IsConfirmed == true && IsWhole(machine.Disk.Kill()) && IsWhole(machine.Disk.CrashKeepNothing());

    private static bool IsWhole(SimDisk disk)
    {
        try
        {
            BackendFile.Check(disk, Layout.Database);
            using var database = BboltDatabase.Open(disk, Layout.Database, new BboltOptions { ReadOnly = true });
            SealCheck.Run(database);
            using var state = database.BeginRead();
            return Enumerable.Range(0, Buckets.Count).All(id => state.TryGetBucket(Buckets.NameOf((BucketId)id), out _));
        }
        catch (CorruptionException)
        {
            return false;
        }
    }

    private void Damage(Machine machine)
    {
        var bytes = Content(machine);
        var page = Backend.NewDatabasePageBytes;

        // Until its first commit, a file that has come from elsewhere has no checksums.
        if (world.HealedAt is not null || bytes.Length == 0 || !IsSealed(machine) || !world.LogDamages.AreLogsWhole())
        {
            return;
        }

        var used = Enumerable.Range(0, bytes.Length).Where(at => bytes[at] != 0).ToList();
        var changed = Enumerable.Range(0, Math.Min(bytes.Length, _earlier.Length) / page)
            .Where(one => !bytes.AsSpan(one * page, page).SequenceEqual(_earlier.AsSpan(one * page, page))).ToList();
        var (at, kind) = (prng.Percent(50) && LiveValue(machine, bytes) is { } value ? value : prng.Pick(used), prng.Next(100));
        var sector = new byte[SectorBytes];
        prng.Fill(prng.Percent(50) ? sector : []);
        (at, var wrong, var what) = kind < 25 && changed.Count > 0 && prng.Pick(changed) * page is var lost
            ? (lost, _earlier[lost..(lost + page)], "lost writes of pages")
            : kind is >= 25 and < 40 ? (at, [], "unreadable blocks of databases")
            : kind < 55 ? (at / SectorBytes * SectorBytes, sector, "damaged sectors of databases")
            : (at, [(byte)(bytes[at] ^ (1 << prng.Next(8)))], "flipped bits in databases");
        if (prng.Percent(30))
        {
            machine.End(Ending.Killed);
        }

        Strike(machine, at, wrong, what, isCached: prng.Percent(50));
    }

    private void Strike(Machine machine, long at, byte[] wrong, string what, bool isCached)
    {
        Spoil(machine, Layout.Database, at, wrong, what, isCached);
        Suspect = _victim = machine;
    }

    // Without wrong bytes, the block cannot be read.
    private void Spoil(Machine machine, string path, long at, byte[] wrong, string what, bool isCached)
    {
        world.Trace.Note($"fault: {what}: {wrong.Length} bytes at {at} of {path} at {machine.Name}{(isCached ? ", beneath the cache" : "")}");
        world.Tally.Add(what);
        world.Tally.Add("damages beneath the cache", isCached ? 1 : 0);
        world.HasHadFault = true;
        if (wrong.Length == 0)
        {
            machine.Disk.BreakBlock(path, at, isCached);
        }
        else if (isCached)
        {
            machine.Disk.DamageMedium(path, at, wrong);
        }
        else
        {
            machine.Disk.Damage(path, at, wrong);
        }
    }

    private static bool IsSealed(Machine machine)
    {
        var disk = machine.Disk.CrashKeepNothing();
        if (!disk.FileExists(Layout.Database) || DatabaseOutline.Read(disk, Layout.Database) == DatabaseOutline.Empty)
        {
            return false;
        }

        using var database = BboltDatabase.Open(disk, Layout.Database, new BboltOptions { ReadOnly = true });
        return Seal.Read(database) is not null;
    }

    // The offset of the last byte in the value of a live key.
    private int? LiveValue(Machine machine, byte[] bytes)
    {
        if (machine.Run is not { IsUp: true, IsOpen: true, Member.Store: var store }
            || store.Range(new RangeQuery { Key = [0], RangeEnd = [0] }, out var keys) != Store.Mvcc.StoreStatus.Ok || keys is null)
        {
            return null;
        }

        var found = Enumerable.Range(0, keys.KvCount).Where(one => keys.KeyValueAt(one) is { Value.Length: > 0, Lease.IsNone: true })
            .Select(one => keys.Records[one]).Where(static record => record.Position >= 0).ToList();
        keys.Release();
        return found.Count > 0 && prng.Pick(found) is var record && record.Position + record.Length <= bytes.Length
            ? (int)record.Position + record.Length - 1
            : null;
    }

    // etcd has run on the file. Only the other members can tell that a value is wrong.
    private async Task DamageWithoutSealAsync(Machine machine)
    {
        if (LiveValue(machine, Content(machine)) is not { } at || machine.Run is not { } run || run.Member.Store.Backend.DirtyBytes > 0
            || world.Cluster.Running.Any(static one => one.Member.Store.IsCompacting || !one.Member.Store.Backend.IsConfirmed))
        {
            return;
        }

        world.CalmAt = null;
        machine.End(Ending.Killed);
        var wrong = (byte)(Content(machine)[at] ^ 1);
        EraseSeal(machine);
        Strike(machine, at, [wrong], "flipped bits without checksums", isCached: false);

        // A leader's snapshot replaces the damaged file too. The end of the run still checks what is in its place.
        var isReplaced = false;
        world.Landmarks.Reached += (other, place) => isReplaced |= other.Machine == machine && place == "applyAfterOpenSnapshot";
        while (Suspect is not null && !isReplaced)
        {
            if (machine.Run is { IsServing: true })
            {
                world.Fail("quarantine", $"{machine.Name} serves a value that a majority does not have");
            }

            await world.DelayAsync(TimeSpan.FromMilliseconds(20));
        }
    }

    private void EraseSeal(Machine machine)
    {
        var disk = machine.Disk.Kill();
        if (DatabaseOutline.Read(disk, Layout.Database) != DatabaseOutline.Empty)
        {
            using (var database = BboltDatabase.Open(disk, Layout.Database, new BboltOptions()))
            using (var transaction = database.BeginWrite())
            {
                transaction.Commit();
            }

            world.Tally.Add("checksums erased");
            machine.ReplaceDisk(disk);
        }
    }

    // The member must get rid of the file while it runs, also in an idle cluster.
    private async Task DamageLogAsync(MemberRun run)
    {
        var segments = run.Disk.List(Layout.Wal).Where(static name => name.EndsWith(".wal", StringComparison.Ordinal)).ToList();
        var snapshot = run.Disk.List(Layout.Snapshots).LastOrDefault(static name => name.EndsWith(".snap", StringComparison.Ordinal));
        var (path, what) = snapshot is not null && prng.Percent(30) ? ($"{Layout.Snapshots}/{snapshot}", "damaged snapshot files")
            : segments.Count > 1 && prng.Percent(50) ? ($"{Layout.Wal}/{prng.Pick(segments[..^1])}", "damaged old segments")
            : ($"{Layout.Wal}/{segments[^1]}", "damaged last segments");

        // The second record of a segment has the member's ID.
        const int At = 40;
        var (bytes, newest) = (Content(run.Machine, path), Recovery.NewestSnapshotOn(run.Disk));
        if (bytes.Length <= At)
        {
            return;
        }

        WithDamagedLog = run.Machine;
        Spoil(run.Machine, path, At, prng.Percent(30) ? [] : [(byte)(bytes[At] ^ (1 << prng.Next(8)))], what, isCached: true);
        while (run.Member.Damage.Mark.Log is not null
            || (path.EndsWith(".wal", StringComparison.Ordinal) ? IsDamaged(path) : Recovery.NewestSnapshotOn(run.Disk) == newest))
        {
            await world.DelayAsync(TimeSpan.FromMilliseconds(200));
        }

        // A write to its block mends a segment, once Linux has written that back.
        if (run.Disk.FileExists(path))
        {
            using var file = run.Disk.Open(path, DiskOpenMode.ReadWrite);
            file.SyncData();
        }

        bool IsDamaged(string segment) =>
            run.Disk.FileExists(segment) && !run.Disk.MediumHas(segment, At, bytes[At]);
    }

    private void OnOpened(MemberRun run)
    {
        var (machine, damage) = (run.Machine, run.Member.Damage);
        if (run.Member.State.LacksDatabase && machine != _victim)
        {
            world.Fail("quarantine", $"{machine.Name} is sound, but finds at its start: {damage.Mark.Database}");
        }
        else if (run.Member.State.LacksDatabase)
        {
            world.Tally.Add("starts in quarantine");
            CrashSoon(machine, changesMax: 80);
        }
        else if (machine == Suspect && damage.Mark.RepairedAt is not null)
        {
            world.Tally.Add("repairs");
            Suspect = null;
            if (!run.Disk.FileExists(RepairFiles.DamagedIn(Layout)))
            {
                world.Fail("repair", $"{machine.Name} has not kept its damaged database");
            }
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
