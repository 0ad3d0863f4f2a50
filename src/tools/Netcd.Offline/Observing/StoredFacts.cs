using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Stopped;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Files;
using Netcd.State.Machine;
using Netcd.State.Machine.Membership;
using Netcd.Store.Schema;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Offline.Observing;

/// <summary>
/// Reads the identity and the indexes from the log and from the database, each on its own. An operator needs them most
/// when the start refuses one of the two.
/// </summary>
internal static class StoredFacts
{
    internal static DirectoryObservations Add(
        IDisk disk, DirectoryObservations seen, DataLayout layout, string database)
    {
        Func<LogIndex, LogPosition> position = static index => new LogPosition(index.Value, 0);
        UnlessDamaged(layout, () =>
        {
            if (!WriteAheadLog.Exists(disk, layout.Wal))
            {
                return;
            }

            var snapshots = new SnapshotDirectory(disk, layout.Snapshots);
            var start = StartingPoint.Find(disk, layout.Wal, layout.Database, snapshots, static _ => { }).Record;
            var log = WriteAheadLog.Read(disk, layout.Wal, start, static _ => false);
            var metadata = WalMetadata.Decode(log.Metadata.Span, layout.Wal);
            var last = log.Entries.Count > 0 ? log.Entries[^1].Index : start.Index;
            position = index => PositionOf(index, start, log.Entries);
            seen = seen with
            {
                Log = new ObservedLog(
                    $"{metadata.MemberId}", $"{metadata.ClusterId:x}", position(last), position(log.State.Commit))
                {
                    IsComplete = start.Index == LogIndex.Zero && last > LogIndex.Zero,
                },
            };
        });
        UnlessDamaged(layout, () =>
        {
            if (DatabaseOutline.Read(disk, database) is not { } outline || outline == DatabaseOutline.Empty)
            {
                return;
            }

            seen = seen with { Database = new(position(outline.ConsistentIndex), outline.StorageVersion) };
            if (seen.Started is null)
            {
                var stored = MembershipStore.Read(outline);
                seen = seen with { Members = Listed(stored.Members), ClusterVersion = stored.Version };
            }
        });
        UnlessDamaged(layout, () =>
        {
            if (seen is { Started: null, Members.Count: 0, Log: not null })
            {
                seen = seen with { Members = MembersInLog(disk, layout) };
            }
        });
        return seen;
    }

    internal static List<ListedMember> Listed(IEnumerable<ClusterMember> members) =>
    [
        .. members.Select(static member =>
            new ListedMember($"{member.Id}", member.Name, member.PeerUrls, member.ClientUrls, member.IsLearner)),
    ];

    // Without a database, only the log tells the name and the peer URLs that a restore must keep.
    private static List<ListedMember> MembersInLog(IDisk disk, DataLayout layout)
    {
        var snapshots = new SnapshotDirectory(disk, layout.Snapshots);
        var start = StartingPoint.Find(disk, layout.Wal, layout.Database, snapshots, static _ => { });
        var log = WriteAheadLog.Read(disk, layout.Wal, start.Record);
        var history = MembershipHistory.Follow(start, log, DatabaseOutline.Empty);
        foreach (var entry in log.Entries.Where(entry => entry.Index <= log.State.Commit))
        {
            history.Predict(entry, learnersMax: int.MaxValue);
        }

        return Listed(history.View.Members);
    }

    private static LogPosition PositionOf(LogIndex index, WalSnapshot start, IReadOnlyList<Entry> entries)
    {
        var term = index == start.Index ? start.Term : entries.FirstOrDefault(entry => entry.Index == index).Term;
        return new LogPosition(index.Value, term.Value);
    }

    private static void UnlessDamaged(DataLayout layout, Action read)
    {
        try
        {
            read();
        }
        catch (Exception problem) when (StartErrors.Classify(problem, layout) is not null)
        {
            // The trial start reads the same files, and reports their damage.
        }
    }
}
