using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.State.Machine;
using Netcd.State.Machine.Membership;
using Netcd.Store.Checksums;
using Netcd.Store.Schema;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Offline.Backups;

/// <summary>
/// Copies a stopped member's data directory, so that the copy can be started with <c>--force-new-cluster</c>. The copy
/// has all data, but no members of the old cluster. Source: HandleBackup of etcd 3.5's
/// etcdutl/etcdutl/backup_command.go.
/// </summary>
public sealed class DirectoryBackup(OfflineTools tools, DirectoryBackupOptions options)
{
    private const int ChunkBytes = 1 << 20;

    // Name of the copy's only member until it is started.
    private const string MemberName = "etcdctl-v2-backup";
    private const string MemberUrl = "http://use-flag--force-new-cluster:2080";

    private readonly DataDirectory _from = new(options.DataDirectory, options.WalDirectory);
    private readonly DataDirectory _to = new(options.BackupDirectory, options.BackupWalDirectory);

    private readonly ClusterMember _member = new(
        new MemberId(BinaryPrimitives.ReadUInt64BigEndian(Guid.NewGuid().ToByteArray())),
        MemberName,
        [MemberUrl],
        [],
        IsLearner: false);

    private IDisk Disk => tools.Disk;

    /// <exception cref="OfflineException">The backup was refused, or the source is damaged or in use.</exception>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public void Run()
    {
        CheckTarget();
        DataDirectory.Require(Disk, _from.Snapshots);
        DataDirectory.Require(Disk, _from.Wal);
        var existing = Array.FindAll([_to.Snapshots, _to.Wal], Disk.DirectoryExists);
        try
        {
            Copy();
        }
        catch (Exception problem)
        {
            RemovePart(existing);
            if (problem is CorruptionException)
            {
                throw new OfflineException(problem.Message, problem);
            }

            throw;
        }
    }

    // Deletes an incomplete backup, so that nobody takes it for a complete one. Both directories were empty or missing
    // before. One that existed stays, because it may be a link or a mount point.
    private void RemovePart(string[] existing)
    {
        foreach (var directory in new[] { _to.Snapshots, _to.Wal }.Where(Disk.DirectoryExists))
        {
            if (!existing.Contains(directory, StringComparer.Ordinal))
            {
                Disk.DeleteDirectory(directory);
                continue;
            }

            foreach (var path in Disk.List(directory).Select(name => $"{directory}/{name}").Where(Disk.FileExists))
            {
                Disk.DeleteFile(path);
            }
        }
    }

    private void Copy()
    {
        var snapshot = _from.FindStart(tools).Snapshot;
        Disk.CreateDirectory(Path.GetFullPath(_to.Snapshots));
        var start = SaveSnapshot(snapshot);
        var content = WriteAheadLog.Read(Disk, _from.Wal, start);
        var entries = new EntryTranslation(tools, options.WithV3).Translate(content.Entries);
        SaveDatabase(content.State, hasMember: !snapshot.IsEmpty);
        var target = Path.GetFullPath(_to.Wal);
        Disk.CreateDirectory(Path.GetDirectoryName(target) ?? "/");
        using var log = WriteAheadLog.Create(Disk, target, content.Metadata.Span);
        log.Append(content.State, entries);
        log.Persist();
        log.SaveSnapshot(start);
    }

    private void CheckTarget()
    {
        if (Disk.DirectoryExists(_to.Snapshots) && Disk.List(_to.Snapshots) is { Count: > 0 } names)
        {
            throw new OfflineException(
                $"failed creating backup snapshot dir: expected \"{_to.Snapshots}\" to be empty, "
                + $"got [{string.Join(' ', names.Select(name => $"\"{name}\""))}]");
        }

        if (WriteAheadLog.Exists(Disk, _to.Wal))
        {
            throw new OfflineException("wal.Create failed: file already exists");
        }

        // The cleanup after a failure empties the directory.
        var wal = SystemPath.Full(_to.Wal);
        if (Disk.DirectoryExists(wal) && Disk.List(wal).Count > 0)
        {
            throw new OfflineException($"backup-wal-dir \"{_to.Wal}\" is not empty");
        }

        if ((SystemPath.Full(_to.Snapshots) + "/").StartsWith(wal + "/", SystemPath.Comparison))
        {
            throw new OfflineException($"backup-wal-dir \"{_to.Wal}\" contains the backup's \"{_to.Snapshots}\"");
        }
    }

    private WalSnapshot SaveSnapshot(Snapshot snapshot)
    {
        if (snapshot.IsEmpty)
        {
            return WalSnapshot.Start;
        }

        var confState = new ConfState { Voters = [_member.Id] };
        var metadata = snapshot.Metadata with { ConfState = confState };

        // Keep the cluster version. The only member has no name, because it has not started yet.
        var view = new MembershipView
        {
            Version = V2Tree.Read(snapshot.Data, $"snapshot {snapshot.Metadata.Index}").Version,
        };
        view.Set(_member with { Name = string.Empty });
        new SnapshotDirectory(Disk, Path.GetFullPath(_to.Snapshots)).Save(
            new Snapshot(metadata, V2Tree.Write(view)));
        return new WalSnapshot(metadata.Index, metadata.Term, confState);
    }

    private void SaveDatabase(HardState state, bool hasMember)
    {
        var path = Path.GetFullPath(_to.Database);
        if (options.WithV3)
        {
            CopyDatabase(path);
        }

        using var database = DataFile.Open(Disk, path, new BboltOptions { GrowthBytes = 0 });
        using var transaction = database.BeginWrite();
        tools.Info("Trimming membership information from the backend...");
        transaction.DeleteBucket(Buckets.NameOf(BucketId.Cluster));
        transaction.DeleteBucket(Buckets.NameOf(BucketId.Members));
        transaction.DeleteBucket(Buckets.NameOf(BucketId.MembersRemoved));
        transaction.CreateBucket(Buckets.NameOf(BucketId.Cluster));
        transaction.CreateBucket(Buckets.NameOf(BucketId.MembersRemoved));
        var members = transaction.CreateBucket(Buckets.NameOf(BucketId.Members));

        // --force-new-cluster removes only the members that the snapshot names. Any other one would stay, and etcd 3.7
        // would wait for its vote.
        if (hasMember)
        {
            members.Put(System.Text.Encoding.ASCII.GetBytes(_member.Id.ToString()), MemberJson.Write(_member));
        }

        if (!options.WithV3)
        {
            // Only a new database needs an index and a term. A copied one keeps its own, because entries are replaced,
            // not moved.
            var meta = transaction.CreateBucket(Buckets.NameOf(BucketId.Meta));
            Span<byte> number = stackalloc byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64BigEndian(number, state.Commit.Value);
            meta.Put(MetaBucket.ConsistentIndexKey, number);
            BinaryPrimitives.WriteUInt64BigEndian(number, state.Term.Value);
            meta.Put(MetaBucket.TermKey, number);
        }

        transaction.Commit();
    }

    private void CopyDatabase(string path)
    {
        DataFile.Require(Disk, _from.Database);
        using var source = DataFile.Open(tools, _from.Database, new BboltOptions { ReadOnly = true });
        SealCheck.Run(source);
        using var transaction = source.BeginRead();
        using var target = Disk.Open(path, DiskOpenMode.Create);
        target.Allocate(transaction.SizeBytes);
        var chunk = new byte[ChunkBytes];
        for (long offset = 0; ;)
        {
            var copied = transaction.CopyImage(offset, chunk);
            if (copied == 0)
            {
                break;
            }

            target.Write(offset, chunk.AsSpan(0, copied));
            offset += copied;
            tools.Progress?.Invoke("copying", offset, transaction.SizeBytes);
        }

        target.SyncData();
    }
}

/// <summary>The options of <c>backup</c>, named after its flags.</summary>
public sealed record DirectoryBackupOptions
{
    public required string DataDirectory { get; init; }

    /// <summary>Null for <c>member/wal</c> in the data directory.</summary>
    public string? WalDirectory { get; init; }

    public required string BackupDirectory { get; init; }

    /// <summary>Null for <c>member/wal</c> in the backup directory.</summary>
    public string? BackupWalDirectory { get; init; }

    /// <summary>Whether to copy the database, and to keep version 3 requests in the log.</summary>
    public bool WithV3 { get; init; } = true;
}
