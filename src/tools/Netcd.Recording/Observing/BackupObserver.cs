using Netcd.Backup;
using Netcd.Backup.Catalog;
using Netcd.Backup.Replay;
using Netcd.Backup.Stores;
using Netcd.Doctor.Observed;

namespace Netcd.Recording.Observing;

/// <summary>Finds the newest moment in a continuous backup, or in a directory of snapshots.</summary>
public static class BackupObserver
{
    private const int ProblemsKept = 3;

    // Jobs that save snapshots often make a folder for each day or member.
    private const int FolderDepthMax = 2;

    /// <summary>Reads only names, sizes and a few headers. Cancellation is reported as a silent place.</summary>
    public static async Task<BackupObservation> ObserveAsync(string place, CancellationToken deadline)
    {
        var seen = new BackupObservation { Place = BackupStores.Shown(place) };
        try
        {
            // A network file system may hang in a call that cannot be canceled.
            return await Task.Run(() => ReadAsync(place, seen, deadline), deadline).WaitAsync(deadline);
        }
        catch (OperationCanceledException)
        {
            return seen with { Failure = new ProbeFailure(FailureKind.Silent, "no answer in time") };
        }
        catch (Exception problem) when (problem is BackupException or IOException or UnauthorizedAccessException)
        {
            return seen with { Failure = new ProbeFailure(FailureKind.Other, problem.Message) };
        }
    }

    private static async Task<BackupObservation> ReadAsync(
        string place, BackupObservation seen, CancellationToken deadline)
    {
        if (File.Exists(place))
        {
            return WithNewest(seen, [new FileInfo(place)]);
        }

        if (Directory.Exists(place) && !await IsContinuousAsync(place, deadline))
        {
            var search = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = FolderDepthMax };
            return WithNewest(seen, new DirectoryInfo(place).EnumerateFiles("*", search));
        }

        using var archive = await BackupArchive.OpenAsync(place, [], deadline);
        var last = archive.Catalog.Spans.MaxBy(static span => span.Last.Time);
        return seen with
        {
            IsContinuous = true,
            Newest = last?.Last.Time,
            ClusterId = last?.ClusterId ?? "",
            Problems = [.. archive.Catalog.Problems.Take(ProblemsKept).Select(static problem => problem.ToString())],
        };
    }

    private static async Task<bool> IsContinuousAsync(string directory, CancellationToken deadline)
    {
        using var store = BackupStores.Open(directory);
        return await BackupCatalog.ReadAsync(store, deadline) is not { IsEmpty: true, Head: null };
    }

    private static BackupObservation WithNewest(BackupObservation seen, IEnumerable<FileInfo> files) =>
        files.OrderByDescending(static file => file.LastWriteTimeUtc).FirstOrDefault(SnapshotSigns.AreIn) is { } newest
            ? seen with { Newest = new DateTimeOffset(newest.LastWriteTimeUtc), File = newest.FullName }
            : seen;
}
