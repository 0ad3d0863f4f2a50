using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Doctor.Observed;
using Netcd.Offline.Backups;
using Netcd.Offline.Continuous;
using Netcd.Offline.Observing;
using Netcd.Offline.Reading;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Offline.Recovering;

/// <summary>
/// Makes a stopped member the only one of its cluster, with every entry of its log applied. docs/formats/recovery.md
/// explains the steps, and why the lost members cannot come back.
/// </summary>
/// <remarks>
/// The member's files change only behind the barrier of <see cref="UnfinishedRecovery"/>, and only when a copy of them
/// is durable. A run that finds the barrier starts again from that copy.
/// </remarks>
/// <param name="tools">The disk, and how long to wait for a member's lock.</param>
/// <param name="dataDirectory">The absolute path of the data directory.</param>
/// <param name="walDirectory">That of the log; null if it is in the data directory.</param>
public sealed class MemberRecovery(OfflineTools tools, string dataDirectory, string? walDirectory)
{
    // Clients may have seen later entries at the lost members, and etcd holds a request until it has applied the entry
    // that its token names.
    private const ulong IndexLeap = 1_000_000;

    private readonly IDisk _disk = tools.Disk;
    private readonly DataLayout _layout = new(dataDirectory, walDirectory);

    /// <summary>How much to raise the revision; 0 for the next billion.</summary>
    public ulong Bump { get; init; }

    /// <summary>The IDs of other members that may run at the first start: compared ones, and given up ones.</summary>
    public IReadOnlyList<string> Seen { get; init; } = [];

    /// <summary>The member's peer URLs from now on, from <see cref="ParsePeerUrls"/>; none to keep them.</summary>
    public IReadOnlyList<string> PeerUrls { get; init; } = [];

    /// <summary>The size of the new log's segment; null for the usual one.</summary>
    public WalOptions? Segments { get; init; }

    /// <summary>Whether the database or the log is locked. A member that stops releases its log last.</summary>
    public bool IsInUse => IsDatabaseLocked() || IsLogLocked();

    private string SalvageAdvice => RepairText.SalvageAdvice(dataDirectory, walDirectory);

    private string WithOwnLog => $"etcdutl recover --data-dir={ShellText.Quote(dataDirectory)} --wal-dir=DIR";

    private KeptCopy Copy => new(tools, _layout);

    private string Barrier => _layout.RecoveryBarrier;

    // The lock of the database does not last, because the file is opened several times, and may be replaced.
    private string TurnFile => _layout.RecoveryLock;

    private bool IsInterrupted => _disk.DirectoryExists(Barrier);

    /// <summary>Reads a list by the rules of <c>--initial-advertise-peer-urls</c>.</summary>
    /// <exception cref="OfflineException">A URL is invalid.</exception>
    public static IReadOnlyList<string> ParsePeerUrls(string list)
    {
        try
        {
            return [.. EtcdUrl.ParseList(list).Select(static one => one.Text)];
        }
        catch (FlagValueException problem)
        {
            throw new OfflineException(problem.Message, problem);
        }
    }

    /// <summary>Reads the end of the log and the members. The member may run.</summary>
    /// <exception cref="OfflineException">
    /// The files are damaged or missing, do not fit each other, or make no cluster.
    /// </exception>
    public SurvivorFiles Read() => Refusing(() =>
    {
        if (IsInterrupted)
        {
            var old = SurvivorFiles.Read(_disk, Copy.Current);
            return old with { IsInterrupted = true, Log = old.Log with { IsRecovered = true } };
        }

        StoppedMember.RequireFiles(_disk, _layout);
        var files = SurvivorFiles.Read(_disk, _layout, RefuseUnlessRunning);

        // If the operator has deleted the last copy, an older one must not pass for it.
        return RecoveryMark.Read(_disk, _layout) is { } mark && mark.Index.Value == files.Log.Last.Index && Copy.Exists
            && SurvivorFiles.Read(_disk, Copy.Current).Log is var before
            && before.Last.Index + IndexLeap == mark.Index.Value
                ? files with
                {
                    Before = before with { IsRecovered = true },
                    Seen = [.. mark.Former.Where(static one => one.WasSeen).Select(static one => $"{one.Id}")],
                }
                : files;
    });

    /// <summary>Applies the log in memory, so that whatever would fail does so before a file changes.</summary>
    /// <remarks>It reads the machine's own disk.</remarks>
    public RecoveredMember Try() => Refusing(() =>
    {
        var (source, copy) = IsInterrupted ? (Copy.Current, Copy.Current.Root) : (_layout, Copy.Next);
        using var held = Lock();
        using var memory = new TrialDisk((done, total) => tools.Progress?.Invoke("loading the database", done, total));
        var files = Usable(SurvivorFiles.Read(memory, source, IsInterrupted ? null : RefuseUnlessRunning));
        WarnOfGap(files, "Then use its own log");
        return ApplyLog(memory, source, files, copy).Result;
    });

    /// <param name="newId">The member's ID from now on. Nobody may have used it.</param>
    /// <param name="cancellation">Stops the recovery, if no file has changed yet.</param>
    /// <exception cref="OfflineException">The recovery was refused.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public RecoveredMember Run(MemberId newId, CancellationToken cancellation) => Refusing(() =>
    {
        using var turn = TakeTurn();
        SurvivorFiles files;
        Term term;
        using (Lock())
        {
            files = Usable(Read());
            term = RaisedTerm.Above(tools, files.Term);
            if (LossMark.Read(_disk, _layout) is not null)
            {
                tools.Warn(
                    "the log of this member was damaged, and has lost its end. The result has the writes that reached "
                    + "its database, but later acknowledged ones may be missing");
            }

            WarnOfGap(files, "Then repeat this command with --undo before the member starts, and use its own log");
            if (!files.IsInterrupted)
            {
                Copy.Stage(cancellation);
                _disk.CreateDirectory(Barrier);
            }

            _disk.SyncDirectory(_layout.Wal);
            Copy.Keep();
        }

        if (files.IsInterrupted)
        {
            Copy.PutBack(withLog: false);
        }

        // Only the copy of the log is read from now on, and the database may need the space.
        Delete(KeptCopy.IsSegment);
        var (result, view) = ApplyLog(_disk, new DataLayout(dataDirectory, Copy.Current.Wal), files, Copy.Current.Root);
        Delete(path => path != _layout.Database);
        Rebuild(files, view, newId, term, (ulong)(result.NextRevision - result.Revision));
        Finish();
        return result;
    });

    /// <summary>Puts the files from before a recovery back, and returns the copy, which stays.</summary>
    /// <exception cref="OfflineException">The member has started since, and may have new writes.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public string Undo() => Refusing(() =>
    {
        using var turn = TakeTurn();
        using (Lock())
        {
            if (!Read().CanUndo)
            {
                throw new OfflineException($"{dataDirectory} has no recovery that can be undone");
            }

            _disk.CreateDirectory(Barrier);
            _disk.SyncDirectory(_layout.Wal);
            Copy.Keep();
        }

        Copy.PutBack(withLog: true);
        _layout.RecoveryMark.Delete(_disk);
        Array.ForEach([_layout.Member, _layout.Snapshots, _layout.Wal], _disk.SyncDirectory);
        Finish();
        return Copy.Current.Root;
    });

    private T Refusing<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception problem) when (RepairText.NeedsSalvage(problem) && !problem.Message.EndsWith(SalvageAdvice))
        {
            throw new OfflineException($"{problem.Message.TrimEnd('.')}. {SalvageAdvice}", problem);
        }
        catch (Exception problem) when (problem is MemberStartException or UnsupportedEntryException)
        {
            throw new OfflineException(problem.Message, problem);
        }
    }

    private IDiskFile TakeTurn()
    {
        _ = Read();
        var turn = _disk.Open(TurnFile, DiskOpenMode.OpenOrCreate);
        if (!turn.TryLock(DiskLock.Flock))
        {
            turn.Dispose();
            throw new OfflineException($"another recovery of {dataDirectory} is running");
        }

        return turn;
    }

    private void Finish()
    {
        GiveToOwner();
        _disk.DeleteDirectory(Barrier);
        _disk.SyncDirectory(_layout.Wal);
        _disk.DeleteFile(TurnFile);
    }

    private SurvivorFiles Usable(SurvivorFiles files) => files switch
    {
        { Self: null } => throw new OfflineException(
            $"the cluster does not list the member of {dataDirectory}: it was removed, or has received no data yet. If "
            + $"no other data is left, run etcdutl restore --from={ShellText.Quote(dataDirectory)} --data-dir=NEW"),
        { IsAlone: true } => throw new OfflineException($"the member of {dataDirectory} has a quorum by itself"),
        _ => files,
    };

    // The files of a running member change while they are read. Nothing changes them before it has stopped.
    private void RefuseUnlessRunning(string misfit)
    {
        if (!IsDatabaseLocked())
        {
            throw new OfflineException(
                $"{misfit}. Name the member's own log. DIR is the wal-dir in its settings, or else "
                + $"{_layout.DefaultWal}:\n  {WithOwnLog}\n"
                + "If that log is lost, recover another survivor. If there is none, make a new cluster from the "
                + "database, which may lack the last writes. Add the member's --name, --initial-cluster and "
                + "--initial-advertise-peer-urls:\n"
                + $"  etcdutl restore --from={ShellText.Quote(_layout.Database)} --data-dir=NEW");
        }
    }

    private void WarnOfGap(SurvivorFiles files, string advice)
    {
        if (files.Gap is { } gap && LossMark.Read(_disk, _layout) is null)
        {
            tools.Warn(
                $"{gap}. A crash of Go etcd can leave that. But if the member's wal-dir is not {_layout.Wal}, this is "
                + $"an old copy, which lacks the last writes. {advice}: {WithOwnLog}");
        }
    }

    // A member that starts in the meantime waits for this lock.
    private IDiskFile? Lock() => LockWait.Run(tools.LockTimeout, () =>
    {
        // With a wrong --wal-dir, the log could be that of another member.
        if (IsLogLocked())
        {
            throw InUse(_layout.Wal);
        }

        var file = _disk.FileExists(_layout.Database) ? _disk.Open(_layout.Database, DiskOpenMode.Read) : null;
        if (file?.TryLock(DiskLock.SharedFlock) == false)
        {
            file.Dispose();
            throw InUse(dataDirectory);
        }

        return file;
    });

    private bool IsDatabaseLocked()
    {
        using var file = _disk.FileExists(_layout.Database) ? _disk.Open(_layout.Database, DiskOpenMode.Read) : null;
        return file?.TryLock(DiskLock.SharedFlock) == false;
    }

    private bool IsLogLocked()
    {
        var names = _disk.DirectoryExists(_layout.Wal) ? _disk.List(_layout.Wal) : [];
        using var segment = names.Where(KeptCopy.IsSegment).Select(name => $"{_layout.Wal}/{name}")
            .LastOrDefault(_disk.FileExists) is { } last ? _disk.Open(last, DiskOpenMode.ReadWrite) : null;
        return segment?.TryLock(DiskLock.OpenFileDescription) == false;
    }

    private static OfflineException InUse(string path) =>
        new($"{path} is in use: stop its member first") { IsLocked = true };

    private (RecoveredMember Result, MembershipView View) ApplyLog(
        IDisk disk, DataLayout layout, SurvivorFiles files, string copy)
    {
        var parts = StoppedMember.CatchUp(disk, layout, withUncommitted: true, out _);
        using var backend = parts.Backend;
        var revision = parts.Store.CurrentRevision;
        var bump = Bump > 0 ? Bump : PointRestore.UsualBump(revision, revision);
        var result = new RecoveredMember(
            StoredFacts.Listed(parts.Cluster.Members.Where(one => one.Id != files.Self?.Id)),
            revision,
            bump < long.MaxValue / 2 && revision < long.MaxValue / 2
                ? revision + (long)bump
                : throw new OfflineException($"revision {revision} cannot be raised by {bump}"),
            copy,
            [.. parts.Alarms.All.Select(static one => new RaisedAlarm(TrialStart.NameOf(one.Type), $"{one.Member}"))]);
        return (result, parts.Cluster.View);
    }

    private void Delete(Predicate<string> chooses) =>
        Copy.FilesOf(_layout).ToList().FindAll(chooses).ForEach(_disk.DeleteFile);

    // The files are those of a member that has just received a snapshot.
    private void Rebuild(SurvivorFiles files, MembershipView old, MemberId newId, Term term, ulong bump)
    {
        Invariant.Check(files.Self is not null && !newId.IsNone && !files.UsedIds.Contains(newId), $"{newId} is used");
        var record = old.TryGet(files.Self.Id, out var published) ? published : files.Self;
        var self = record with
        {
            Id = newId,
            IsLearner = false,
            PeerUrls = PeerUrls is [] ? record.PeerUrls : [.. PeerUrls],
        };
        var view = new MembershipView { Version = old.Version };
        view.Set(self);
        files.UsedIds.ToList().ForEach(view.AddRemoved);
        var start = new SnapshotMetadata(
            new LogIndex(files.Log.Last.Index + IndexLeap),
            term,
            new ConfState { Voters = [newId] });
        var cluster = Convert.ToUInt64(files.Log.ClusterId, 16);
        new RestoredDatabase(tools with { Log = null }, _layout.Database).Rewrite(
            new ClusterFormation(newId, cluster, [self], IsNew: false),
            new RestoreOptions
            {
                // The first step has checked it. The mark of the only voter's damage stays.
                BackupPath = "", DataDirectory = "", BumpRevision = bump, ClearsAlarms = true, AcceptsDamage = true,
            },
            start,
            files.UsedIds);
        new SnapshotDirectory(_disk, _layout.Snapshots).Save(new Snapshot(start, V2Tree.Write(view)));
        _disk.SyncDirectory(_layout.Snapshots);
        var former = old.Members.Where(one => one.Id != files.Self.Id)
            .Select(one => new FormerMember(one.Id, one.Name, one.PeerUrls, Seen.Contains($"{one.Id}")));
        new RecoveryMark(cluster, newId, start.Index, [.. former]).Write(_disk, _layout);

        // No log can be opened beside the barrier, so it is written inside.
        _disk.List(Barrier).ToList().ForEach(name => _disk.DeleteFile($"{Barrier}/{name}"));
        using (var log = WriteAheadLog.Create(_disk, Barrier, new WalMetadata(newId, cluster).Encode(), Segments))
        {
            log.SaveSnapshot(new WalSnapshot(start.Index, start.Term, start.ConfState));
            log.Append(new HardState(start.Term, MemberId.None, start.Index), []);
            log.Sync();
        }

        foreach (var name in _disk.List(Barrier).Where(KeptCopy.IsSegment))
        {
            _disk.Rename($"{Barrier}/{name}", $"{_layout.Wal}/{name}");
        }

        _disk.SyncDirectory(_layout.Wal);
    }

    // The operator is usually root, and the member is not.
    private void GiveToOwner()
    {
        if (_disk is not RealDisk || FileOwner.Of(_layout.Member) is not { } owner)
        {
            return;
        }

        var copy = Copy.Current;
        string[] folders = [copy.Root, copy.Member, copy.Snapshots, copy.Wal];
        string[] files = [.. Copy.FilesOf(copy), .. Copy.FilesOf(_layout), _layout.RecoveryMark.Path];
        foreach (var path in folders.Concat(files.Where(_disk.FileExists)))
        {
            if (FileOwner.Of(path)?.User != owner.User && !owner.TryGive(path))
            {
                tools.Warn($"{path} belongs to another user than {_layout.Member}. See that the member may write it");
            }
        }
    }
}
