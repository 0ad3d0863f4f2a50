using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine;
using Netcd.State.Machine.Membership;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Offline.Backups;

/// <summary>
/// Creates the data directory for a member of a new cluster from a backup. Source: Restore of etcd's
/// etcdutl/snapshot/v3_snapshot.go.
/// </summary>
/// <remarks>
/// All files are created in <c>member.restoring</c>, which is renamed to <c>member</c> when they are complete and
/// synced. A member can therefore never start on incomplete files. After a failure, the empty directory stays and
/// prevents a start, because a script that ignores the failure would otherwise get a healthy member without any data.
/// Go etcd ignores that directory, so a plain file named <c>member</c> stops it.
/// </remarks>
public sealed class BackupRestore(OfflineTools tools, RestoreOptions options)
{
    private static readonly Term FirstTerm = new(1);

    private readonly IDisk _disk = tools.Disk;
    private readonly string _root = Full(options.DataDirectory);

    private string Stage => $"{_root}/{DataLayout.RestoreFolder}";

    private string Barrier => _root + "/member";

    // A log directory inside the member's directory is created together with the other files. Unit files often name
    // this default location explicitly.
    private string WalDirectory
    {
        get
        {
            var member = _root + "/member";
            var own = options.WalDirectory is { Length: > 0 } given ? Full(given) : member + "/wal";
            return own.StartsWith(member + "/", SystemPath.Comparison) ? Stage + own[member.Length..] : own;
        }
    }

    private string ShownWalDirectory => options.WalDirectory is { Length: > 0 } own
        ? own
        : GoPath.Join(options.DataDirectory, "member/wal");

    /// <summary>Checks the options, then creates the directory.</summary>
    /// <exception cref="OfflineException">
    /// The restore was refused or failed; the message is etcd's if etcd has one.
    /// </exception>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public Task RunAsync(CancellationToken cancellation) => RunAsync(
        async database =>
        {
            await new BackupCopier(tools).CopyAsync(options.BackupPath, database, options.SkipHashCheck, cancellation);
            return options.InitialClusterToken;
        },
        cancellation);

    /// <summary>Does the same with a database from another source.</summary>
    /// <param name="write">Writes the database to a path and syncs it. Returns the token of the new cluster.</param>
    /// <param name="cancellation">Stops the restore.</param>
    internal async Task RunAsync(Func<string, Task<string>> write, CancellationToken cancellation)
    {
        var cluster = await CheckClusterAsync(cancellation);
        CheckDirectories();
        var fields = Fields();
        tools.Info("restoring snapshot", fields);
        var existed = _disk.DirectoryExists(_root);
        var walExisted = options.WalDirectory is not { Length: > 0 } || _disk.DirectoryExists(WalDirectory);
        StoredVersions versions;
        try
        {
            ForbidStart();
            _disk.CreateDirectory(Stage + "/snap");
            var formation = ClusterFormation.OfNew(options.Name, cluster, await write(Stage + "/snap/db"));
            cancellation.ThrowIfCancellationRequested();
            (versions, var term) = new RestoredDatabase(tools, Stage + "/snap/db").Rewrite(formation, options);
            WriteLog(formation, term);
            MoveIntoPlace(existed);
        }
        catch
        {
            CleanUp(existed, walExisted);
            throw;
        }

        tools.Info("restored snapshot", fields);
        WarnIfTooNew(versions);
    }

    // This is no error, because etcd of that version starts on the directory.
    private void WarnIfTooNew(StoredVersions versions)
    {
        if (ServerVersion.IsNewerThanOurs(versions.Needed))
        {
            tools.Warn(
                $"netcd cannot start on the restored data: it is of etcd {versions.Needed}, and netcd supports up to "
                + $"{ServerVersion.Api}. Start that etcd on it, and lower the version with `etcdctl downgrade enable`, "
                + $"one minor version at a time. Once /version shows {ServerVersion.Api}, netcd can replace the "
                + "members",
                ("storage-version", versions.Storage),
                ("cluster-version", versions.Cluster));
        }
    }

    private static string Full(string path) => SystemPath.Full(path);

    private async Task<IReadOnlyList<InitialMember>> CheckClusterAsync(CancellationToken cancellation)
    {
        try
        {
            var advertised = EtcdUrl.ParseList(options.InitialAdvertisePeerUrls);
            var member = new DirectoryOptions
            {
                Name = options.Name,
                DataDirectory = _root,
                Disk = _disk,
                InitialCluster = InitialCluster.Parse(options.InitialCluster),
                InitialClusterToken = options.InitialClusterToken,
                AdvertisePeerUrls = [.. advertised.Select(url => url.Text)],
                Log = tools.Log,
            };
            var comparer = new PeerUrlComparer(System.Net.Dns.GetHostAddressesAsync, member.Time, tools.Log);
            await new InitialClusterCheck(member, comparer).CheckNewAsync(cancellation);

            // This refuses members with the same URLs.
            _ = ClusterFormation.OfNew(options.Name, member.InitialCluster, options.InitialClusterToken);
            return member.InitialCluster;
        }
        catch (Exception refused) when (refused is FlagValueException or MemberStartException)
        {
            throw new OfflineException(refused.Message, refused);
        }
    }

    private void CheckDirectories()
    {
        if (_disk.FileExists(_root) || (_disk.DirectoryExists(_root) && !IsFree()))
        {
            throw new OfflineException($"data-dir \"{options.DataDirectory}\" not empty or could not be read");
        }

        if (options.WalDirectory is { Length: > 0 } own
            && (_disk.DirectoryExists(WalDirectory) || _disk.FileExists(WalDirectory)))
        {
            throw new OfflineException($"wal-dir \"{own}\" exists");
        }

        var snapshots = Stage + "/snap";
        if (WalDirectory.Equals(snapshots, SystemPath.Comparison)
            || $"{WalDirectory}/".StartsWith(snapshots + "/db/", SystemPath.Comparison))
        {
            throw new OfflineException(
                $"expected \"{options.WalDirectory}\" to be empty: it is reserved for the database");
        }

        if ((_root + "/").StartsWith(WalDirectory + "/", SystemPath.Comparison))
        {
            throw new OfflineException(
                $"wal-dir \"{options.WalDirectory}\" contains data-dir \"{options.DataDirectory}\": "
                + "the log needs a directory of its own");
        }
    }

    // Whether the directory is empty or a new file system, or contains only what a failed restore left.
    private bool IsFree() => _disk.List(_root).All(name => name switch
    {
        "lost+found" => true,
        "member" => _disk.FileExists(Barrier) && IsEmpty(Barrier),
        DataLayout.RestoreFolder => _disk.DirectoryExists(Stage) && _disk.List(Stage).Count == 0,
        _ => false,
    });

    private bool IsEmpty(string path)
    {
        using var file = _disk.Open(path, DiskOpenMode.Read);
        return file.Length == 0;
    }

    private void ForbidStart()
    {
        _disk.CreateDirectory(Stage);
        _disk.Open(Barrier, DiskOpenMode.OpenOrCreate).Dispose();
        _disk.SyncDirectory(_root);
    }

    private (string Key, object? Value)[] Fields() =>
    [
        ("path", options.BackupPath),
        ("wal-dir", ShownWalDirectory),
        ("data-dir", options.DataDirectory),
        ("snap-dir", GoPath.Join(options.DataDirectory, "member/snap")),
        ("initial-memory-map-size", options.InitialMemoryMapSize),
    ];

    // Writes the members as the first, committed entries of the log, and a snapshot of them. The member then starts
    // like one that has already applied these entries.
    private void WriteLog(ClusterFormation formation, Term oldTerm)
    {
        var metadata = new WalMetadata(formation.Self, formation.ClusterId).Encode();
        var entries = FirstEntries.Of(formation.Members);
        var commit = new LogIndex((ulong)entries.Length);
        var state = new HardState(FirstTerm, formation.Members[0].Id, commit);
        if (options.BumpRevision > 0)
        {
            // Each member gets another term, so the entries and the snapshot stay in the first: all logs must be equal.
            // The members then differ only as after failed elections, and the first leader is above a quorum of them.
            state = new HardState(RaisedTerm.Above(tools, oldTerm), MemberId.None, commit);
            tools.Info(RaisedTerm.Advice, ("term", state.Term.Value));
        }

        var confState = new ConfState { Voters = [.. formation.Members.Select(member => member.Id)] };
        new SnapshotDirectory(_disk, Stage + "/snap").Save(
            new Snapshot(new SnapshotMetadata(commit, FirstTerm, confState), Members(formation)));
        _disk.CreateDirectory(Path.GetDirectoryName(WalDirectory) ?? "/");
        using var log = WriteAheadLog.Create(_disk, WalDirectory, metadata, state, entries);
        log.SaveSnapshot(new WalSnapshot(commit, FirstTerm, confState));
    }

    // The members have no names yet. Each member publishes its own when it starts, and only then counts as started.
    private static byte[] Members(ClusterFormation formation)
    {
        var view = new MembershipView();
        foreach (var member in formation.Members)
        {
            view.Set(member with { Name = string.Empty });
        }

        return V2Tree.Write(view);
    }

    private void MoveIntoPlace(bool existed)
    {
        _disk.SyncDirectory(Stage + "/snap");
        _disk.SyncDirectory(Stage);
        _disk.DeleteFile(Barrier);
        _disk.Rename(Stage, _root + "/member");
        _disk.SyncDirectory(_root);
        if (!existed)
        {
            _disk.SyncDirectory(Path.GetDirectoryName(_root) ?? "/");
        }
    }

    // Errors during cleanup are only logged, because the first error is the one to report.
    private void CleanUp(bool existed, bool walExisted)
    {
        try
        {
            if (!walExisted)
            {
                Delete(WalDirectory);
            }

            if (_disk.DirectoryExists(Stage))
            {
                foreach (var name in _disk.List(Stage))
                {
                    Delete($"{Stage}/{name}");
                }

                ForbidStart();
            }
            else if (!existed && _disk.DirectoryExists(_root))
            {
                // The files were complete, but may not be synced.
                _disk.DeleteDirectory(_root);
                ForbidStart();
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            tools.Warn("failed to remove the partly restored data", ("path", Stage), ("error", problem.Message));
        }
    }

    private void Delete(string directory)
    {
        if (_disk.DirectoryExists(directory))
        {
            _disk.DeleteDirectory(directory);
        }
    }
}
