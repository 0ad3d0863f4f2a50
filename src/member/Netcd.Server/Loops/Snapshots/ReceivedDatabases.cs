using System.Globalization;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Disk.Background;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;
using Netcd.State.Machine.Membership;
using Netcd.Store.Opening;
using Netcd.Store.Schema;

namespace Netcd.Server.Loops.Snapshots;

/// <summary>
/// Receives the databases of leaders' snapshots. A damaged one never gets its final name. Thread safe.
/// </summary>
/// <param name="disk">The disk for the files.</param>
/// <param name="directory">The member's snapshot directory.</param>
/// <param name="scans">Gets the scan of each database that is accepted.</param>
/// <param name="log">Receives lines about the duration of each step, and about rejected databases.</param>
/// <param name="time">The clock for these durations.</param>
/// <param name="metrics">Also records the durations.</param>
internal sealed class ReceivedDatabases(
    IDisk disk, string directory, ReceivedScan scans, IMemberLog? log, TimeProvider time, MemberMetrics metrics)
{
    private readonly Budget _open = new(MemberLimits.IncomingSnapshotsMax, long.MaxValue);
    private readonly TimeProvider _time = time;
    private readonly MemberMetrics _metrics = metrics;
    private int _names;

    /// <exception cref="IOException">The file cannot be created, or too many are being received.</exception>
    internal IncomingSnapshot Open(LogIndex index)
    {
        if (!_open.TryTake(0))
        {
            throw new IOException($"more than {MemberLimits.IncomingSnapshotsMax} snapshots are being received");
        }

        DatabaseScanner? scanner = null;
        try
        {
            var number = Interlocked.Increment(ref _names).ToString(CultureInfo.InvariantCulture);
            var temporary = $"{directory}/tmp{number}";

            // The scratch file needs no name, so the database can have the same.
            scanner = new DatabaseScanner(disk, temporary, Create(temporary));
            return new Incoming(this, scanner, temporary, $"{directory}/{index.Value:x16}.snap.db", index);
        }
        catch
        {
            scanner?.Dispose();
            _open.Return(0);
            throw;
        }
    }

    private sealed class Incoming(
        ReceivedDatabases owner, DatabaseScanner scanner, string temporary, string path, LogIndex index)
        : IncomingSnapshot
    {
        private readonly PacedWriter _writer = new(owner.Create(temporary));
        private readonly long _opened = owner._time.GetTimestamp();
        private MembershipView _members = new();
        private bool _isClosed;
        private bool _isDisposed;

        public override void Write(ReadOnlySpan<byte> bytes)
        {
            Invariant.Check(!_isClosed, $"the database of snapshot {index} is written after its end");
            scanner.Add(bytes);
            _writer.Append(bytes);
        }

        public override void Complete()
        {
            Invariant.Check(!_isClosed, $"the database of snapshot {index} ends twice");
            var began = owner._time.GetTimestamp();
            _writer.File.SyncData();
            owner._metrics.DatabaseSyncSeconds.ObserveSince(owner._time, began);
            Close();
            var synced = owner._time.GetTimestamp();
            _members = owner.Accept(scanner, temporary, path, index);
            var (sync, check) = (owner._time.GetElapsedTime(began, synced), owner._time.GetElapsedTime(synced));
            owner.Log(index, _writer.Length, sync, check);
            owner._metrics.DatabaseSaveSeconds.ObserveSince(owner._time, _opened);
        }

        public override Message WithMembers(Message message)
        {
            Invariant.Check(_isClosed && !_isDisposed, $"raft gets snapshot {index} without its database");
            Invariant.Check(message.Snapshot?.Metadata.Index == index, $"the message is not of snapshot {index}");
            try
            {
                return message.Snapshot is { } one ? message with { Snapshot = owner.Settle(one, _members) } : message;
            }
            catch (CorruptionException damage)
            {
                throw new IOException($"the members of snapshot {index} are damaged: {damage.Message}", damage);
            }
        }

        protected override void Dispose(bool disposing)
        {
            if (_isDisposed)
            {
                return;
            }

            _isDisposed = true;
            Close();
            scanner.Dispose();
            owner.Forget(temporary);
            owner._open.Return(0);
        }

        private void Close()
        {
            if (!_isClosed)
            {
                _isClosed = true;
                _writer.File.Dispose();
            }
        }
    }

    private IDiskFile Create(string path)
    {
        // An earlier process with the same number may have left this file behind. Nobody needs it.
        Forget(path);
        return disk.Open(path, DiskOpenMode.Create);
    }

    // Raft relies on the snapshot once it has the message, so reject an unusable one before. Returns its members.
    private MembershipView Accept(DatabaseScanner scanner, string temporary, string path, LogIndex index)
    {
        MembershipView members;
        ScannedDatabase scanned;
        try
        {
            scanned = scanner.Complete();
            if (scanned.ConsistentIndex is var found && found != index)
            {
                throw new CorruptionException(temporary, $"the database is at entry {found}, expected {index}");
            }

            members = MembershipStore.Read(DatabaseOutline.Read(disk, temporary) ?? DatabaseOutline.Empty);
        }
        catch (CorruptionException damage)
        {
            log?.Log(
                RaftLogLevel.Error,
                "rejected a damaged database snapshot",
                ("snapshot-index", index.Value),
                ("error", damage.Message));
            throw new IOException($"the received database of snapshot {index} is damaged: {damage.Message}", damage);
        }

        scans.Offer(scanned, temporary, path);
        disk.SyncDirectory(directory);
        return members;
    }

    // An etcd leader that has forgotten voters sends them in its list, but not in its configuration.
    private Snapshot Settle(Snapshot snapshot, MembershipView stored)
    {
        var data = snapshot.Data.IsEmpty ? V2Tree.Write(stored) : snapshot.Data;
        var view = V2Tree.Read(data, $"snapshot {snapshot.Metadata.Index}");
        view.Configuration = snapshot.Metadata.ConfState;
        var findings = VoterCheck.Settle(view, stored);
        VoterCheck.Report(log, view, findings);
        return findings.Count == 0
            ? new Snapshot(snapshot.Metadata, data)
            : new Snapshot(snapshot.Metadata with { ConfState = view.Configuration }, V2Tree.Write(view));
    }

    private void Log(LogIndex index, long bytes, TimeSpan sync, TimeSpan check) => log?.Log(
        RaftLogLevel.Information,
        "checked the database received with a snapshot",
        ("snapshot-index", index.Value),
        ("bytes", bytes),
        ("sync-took", sync),
        ("check-took", check));

    private void Forget(string temporary)
    {
        if (disk.FileExists(temporary))
        {
            disk.DeleteFile(temporary);
        }
    }
}
