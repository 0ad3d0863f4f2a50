using System.Buffers;
using Netcd.Base;
using Netcd.Server.Requests;
using Netcd.Store.Schema;

namespace Netcd.Offline.Salvaging.Remains;

/// <summary>
/// Checks that a log continues a backup. A restored cluster often has the IDs and terms of the old one, and counts its
/// entries from 1 again. But the backup's last put must be among the last writes before its index.
/// </summary>
internal sealed class BackupOrigin(SalvageWork work, MemberRemains remains, FoundState backup)
{
    /// <summary>Whether the log has the backup's last put, and no other one behind it. Set by the check.</summary>
    internal bool IsConfirmed { get; private set; }

    /// <summary>Whether the log has puts before the backup's index, but not that one.</summary>
    internal bool IsForeign()
    {
        var last = new ArrayBufferWriter<byte>();
        var total = backup.Pages?.File.Length ?? 0;
        new RecordSurvey(backup, [], done => work.Step("reading the backup", done, total))
        {
            Sink = (_, isTombstone, stored) =>
            {
                if (!isTombstone && !stored.IsEmpty)
                {
                    last.ResetWrittenCount();
                    last.Write(stored);
                }
            },
        }.Run();

        // A compaction may have removed the last put, if its key was deleted.
        var isLast = StoredKeyValue.ParseOrEmpty(last.WrittenSpan).ModRevision >= backup.Buckets.LastCompaction;
        var (hasPuts, hasMatch) = (false, false);
        foreach (var entry in work.Read("comparing the backup with the log", remains.Log, LogIndex.Zero, backup.Index))
        {
            LoggedWrites.VisitPuts(entry, (in PutRequestView put, bool isConditional) =>
            {
                var record = StoredKeyValue.ParseOrEmpty(last.WrittenSpan);
                var matches = put.Key.SequenceEqual(record.Key)
                    && (put.IgnoreValue || put.Value.SequenceEqual(record.Value));
                (hasPuts, hasMatch) = (true, hasMatch || matches);
                IsConfirmed = matches || (IsConfirmed && isConditional);
            });
        }

        return hasPuts && !hasMatch && isLast
            && remains.Log.Holes(LogIndex.Zero, backup.Index) is [] or [{ First.Value: 1 }];
    }
}
