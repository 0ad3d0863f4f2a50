using Netcd.Base;
using Netcd.Disk;
using Netcd.Offline;
using Netcd.Offline.Recovering;
using Netcd.Proto.Mvcc;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;
using Netcd.Simulation.Running;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Files;
using Netcd.State.Machine;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>
/// Runs <c>etcdutl recover</c> on what a crash leaves of a member's disk, and cuts the power at its steps. After each cut, the
/// files must be the old ones, the new ones, or refused by a start. A second run must then give every committed entry that the
/// member had.
/// </summary>
internal sealed class RecoverCheck(World world, EtcdModel model, NewClusterCheck newClusters, Prng prng)
{
    private const int Percent = 20;

    // One in this many recoveries is cut at every step, and the others at a few.
    private const int ExhaustiveShare = 16;
    private const int FewCuts = 3;

    private static readonly DataLayout Layout = new("/data", null);

    private readonly Dictionary<LogIndex, Term> _committed = [];
    private (string Name, SimDisk Disk, DurableLog Log)? _survivor;
    private SimDisk? _recovered;

    public void Start()
    {
        if (prng.Percent(Percent))
        {
            world.Cluster.Applying += (_, entry) => _committed[entry.Index] = entry.Term;
            world.Outside.After(world.Setup.Duration * (prng.Next(100) / 100.0), "look", CopyDisk);
        }
    }

    /// <summary>Runs when the model has all entries that the copy can have.</summary>
    public Task FinishAsync()
    {
        if (_survivor is var (name, disk, log) && FindFault(name, disk, log) is { } fault)
        {
            world.Fail("recover", $"from the data of {name}: {fault}");
        }

        return _recovered is null ? Task.CompletedTask : new FormerMajorityCheck(world, _recovered).RunAsync();
    }

    private static Expected Read(MvccStore store)
    {
        _ = store.Range(new RangeQuery { Key = [0], RangeEnd = [0] }, out var selection);
        var keys = Enumerable.Range(0, selection?.KvCount ?? 0).Select(at => KeyValue.Parser.ParseFrom(selection!.StoredAt(at))).ToList();
        selection?.Release();
        return new Expected(store.CurrentRevision, store.CompactRevision, keys);
    }

    private static Expected Read(SimDisk disk)
    {
        using var backend = Backend.Open(disk.Kill(), Layout.Database, new BackendOptions { NoSync = true }, static _ => { });
        return Read(MvccStore.Open(backend, lessor: null, new StoreOptions()));
    }

    private static IEnumerable<(string, uint)> Checksums(SimDisk disk, DataLayout layout) =>
        new KeptCopy(new OfflineTools(disk), layout).FilesOf(layout).Select(path =>
        {
            using var file = disk.Open(path, DiskOpenMode.Read);
            var bytes = new byte[file.Length];
            file.Read(0, bytes);
            return (Path.GetFileName(path), Crc32C.Update(0, bytes));
        });

    private void CopyDisk()
    {
        var machines = world.Cluster.Machines.Where(one => one is { WasMember: true, HasPower: true } && !world.LogDamages.HasLostEntries(one)
            && !world.DatabaseDamages.IsSuspect(one)).ToList();
        if (machines.Count > 0 && prng.Pick(machines) is var machine && machine.Disk.CrashKeepNothing() is var disk
            && Wal.WriteAheadLog.Exists(disk, Layout.Wal))
        {
            _survivor = (machine.Name, disk, world.LogDamages.LogOf(machine));
        }
    }

    private MemberRecovery Recovery(SimDisk disk) =>
        new(new OfflineTools(disk) { Time = new TestKit.ManualTime() }, Layout.Root, null) { Segments = world.Setup.Options.Wal };

    private string? FindFault(string name, SimDisk source, DurableLog log)
    {
        var before = Recovery(source).Read();
        if (before is { IsAlone: true } or { Self: null })
        {
            return before.Self is null && model.Now.Members.Removed.IsEmpty && world.Cluster.Machines.Count == world.Setup.Members
                ? "a founding member is taken for an unlisted one"
                : null;
        }

        var whole = source.Kill();
        var first = whole.Changes;
        var result = Recovery(whole).Run(NewId(), CancellationToken.None);
        var steps = whole.Changes - first;
        var expected = Read(whole = whole.CrashKeepNothing());
        var fault = CompareWithModel(source, log, result.Revision, expected);
        _recovered = whole.Kill();
        fault ??= CheckUndo(source, whole);
        var isExhaustive = prng.Next(ExhaustiveShare) == 0;
        foreach (var step in isExhaustive ? Enumerable.Range(0, steps) : Enumerable.Range(0, FewCuts).Select(_ => prng.Next(steps)))
        {
            whole = Cut(source, step);

            // The second run may lose its power too.
            whole = prng.Percent(25) && !Recovery(whole).Read().IsAlone ? Cut(whole, prng.Next(steps)) : whole;
            fault ??= (CheckCut(source, whole) ?? expected.Compare(Read(whole))) is { } found ? $"after a cut at step {step}: {found}" : null;
            world.Tally.Add("recoveries cut");
        }

        world.Tally.Add(isExhaustive ? "recoveries cut at every step" : "recoveries cut at a few steps");
        newClusters.AddRecovered(whole.Kill(), name, member =>
            before.UsedIds.Any(id => id == member.Id || !member.RemovedMembers.Contains(id)) ? "a former ID is not removed" : expected.Compare(Read(member.Store)));
        return fault;
    }

    // The power is cut at one of its steps, and it is repeated.
    private string? CheckUndo(SimDisk source, SimDisk recovered)
    {
        var whole = recovered.Kill();
        var first = whole.Changes;
        Recovery(whole).Undo();
        var cut = Cut(recovered, prng.Next(whole.Changes - first), undoes: true);
        _ = Recovery(cut).Read().CanUndo ? Recovery(cut).Undo() : null;
        world.Tally.Add("recoveries undone");
        return new[] { whole, cut }.Select(static disk => disk.CrashKeepNothing())
            .All(disk => Checksums(disk, Layout).SequenceEqual(Checksums(source, Layout)) && RecoveryMark.Read(disk, Layout) is null)
            ? null
            : "undoing it does not give the old files";
    }

    private MemberId NewId() => new(prng.NextUInt64() | 1);

    private SimDisk Cut(SimDisk source, int step, bool undoes = false)
    {
        var disk = source.Kill();
        disk.CutPowerAtChange(disk.Changes + step);
        try
        {
            _ = undoes ? Recovery(disk).Undo() : Recovery(disk).Run(NewId(), CancellationToken.None).Copy;
        }
        catch (Exception) when (disk.IsOff)
        {
            // Whatever the failed call was wrapped in, the process is gone.
        }

        return prng.Percent(25) ? disk.Kill() : disk.Crash(prng);
    }

    // Also finishes the recovery.
    private string? CheckCut(SimDisk source, SimDisk disk)
    {
        var files = Recovery(disk).Read();
        if (files.IsInterrupted)
        {
            try
            {
                _ = new MemberBoot(world.Setup.Options with { Disk = disk }).Run();
                return "a member starts on half of a recovery";
            }
            catch (MemberStartException refusal) when (refusal.Message.StartsWith(UnfinishedRecovery.Reason, StringComparison.Ordinal))
            {
                world.Tally.Add("starts refused in a recovery");
            }
        }
        else if (!files.IsAlone && !Checksums(disk, Layout).SequenceEqual(Checksums(source, Layout)))
        {
            return "the files have changed, but a member would start on them as the old one";
        }

        _ = files.IsAlone ? null : Recovery(disk).Run(NewId(), CancellationToken.None);
        return Checksums(disk, new DataLayout("/data/before-recover-1", null)).SequenceEqual(Checksums(source, Layout))
            ? null
            : "the copy differs from the files that the member had";
    }

    // Entries that were never committed may follow the last committed one, and the model does not have those.
    private string? CompareWithModel(SimDisk source, DurableLog log, long revision, Expected found)
    {
        var held = _committed.Where(entry => log.Has(entry.Key, entry.Value)).Select(static entry => entry.Key).DefaultIfEmpty().Max();
        var isAllCommitted = log.TermOf(held.Next) is null;
        var last = model[(int)Math.Max(held.Value, BackendFile.Check(source.Kill(), Layout.Database).Value)].Revision;
        var keys = model.Keys.Read(ModelRange.All, last);
        world.Tally.Add("recoveries beyond the commit index", held > log.State.Commit ? 1 : 0);
        return revision < last || (isAllCommitted && revision > last) ? $"it ends at revision {revision}, but entry {held} gives {last}"
            : found.Revision <= model.Now.Revision || found.Compacted != found.Revision ? $"revisions {found.Compacted} to {found.Revision} remain"
            : found.Keys.Where(key => key.ModRevision <= last).Except(keys).FirstOrDefault() is { } wrong ? $"it has {MessageText.Of(wrong)}"
            : isAllCommitted && keys.Except(found.Keys).FirstOrDefault() is { } lost ? $"it lacks {MessageText.Of(lost)}"
            : null;
    }

    private sealed record Expected(long Revision, long Compacted, List<KeyValue> Keys)
    {
        public string? Compare(Expected found) => (found.Revision, found.Compacted) != (Revision, Compacted)
            ? $"revisions {found.Compacted} to {found.Revision}, expected {Compacted} to {Revision}"
            : found.Keys.SequenceEqual(Keys) ? null : "the keys differ from those of a recovery without a cut";
    }
}
