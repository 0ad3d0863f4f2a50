using Netcd.Base;
using Netcd.Disk;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Stopped;
using Netcd.Inspect.Values;
using Netcd.Offline.Checking;
using Netcd.State.Directory.Files;
using Netcd.Store.Schema;

namespace Netcd.Offline.Observing;

/// <summary>Observes the files of a stopped member for <see cref="DirectoryDoctor"/>. It changes no file.</summary>
public static class DirectoryObserver
{
    /// <summary>Problems with the files are observations, and do not throw.</summary>
    /// <param name="tools">The progress callback, and how long to wait for a member's lock.</param>
    /// <param name="dataDirectory">The value of the member's --data-dir.</param>
    /// <param name="walDirectory">The value of its --wal-dir; empty for none.</param>
    /// <param name="user">The name or number of the user that the member runs as; empty if it is unknown.</param>
    /// <exception cref="OfflineException">There is no such user.</exception>
    public static DirectoryObservations Observe(
        OfflineTools tools, string dataDirectory, string walDirectory, string user = "")
    {
        var seen = new DirectoryObservations(
            Absolute(dataDirectory), walDirectory.Length > 0 ? Absolute(walDirectory) : null);
        var layout = new DataLayout(seen.DataDirectory, seen.WalDirectory);
        var number = FileAccessCheck.NumberOf(user);
        try
        {
            using var disk = new TrialDisk(progress: null);
            if (WrongPlace.Find(disk, seen, layout) is { } elsewhere)
            {
                return elsewhere;
            }

            seen = seen with { Access = FileAccessCheck.Run(seen, number), FreeBytes = FreeBytesOf(seen) };
            seen = seen with { LastError = LastErrorOf(seen) };

            // A member that starts in the meantime waits for this lock, so all steps see the same files.
            using var held = LockWait.Run(tools.LockTimeout, () => Lock(disk, layout.Database));
            seen = TrialStart.Run(seen, tools.Progress, out var database);
            seen = StoredFacts.Add(disk, seen, layout, database);
            return seen with { DatabaseProblems = CheckPages(tools, database) };
        }
        catch (Exception problem) when (StartErrors.Classify(problem, layout) is { } obstacle)
        {
            return seen.Obstacles.Any(known => known.Kind == obstacle.Kind)
                ? seen
                : seen with { Obstacles = [.. seen.Obstacles, obstacle] };
        }
    }

    /// <summary>Returns the free space of the fuller one of the member's disks; null without a directory.</summary>
    public static long? FreeBytesOf(DirectoryObservations seen) => new[] { seen.DataDirectory, seen.WalDirectory }
        .OfType<string>().Where(Directory.Exists).Min(static path => (long?)RealDisk.Instance.FreeBytes(path));

    /// <summary>Returns when the member's log or database was last written.</summary>
    public static DateTimeOffset LastWriteOf(DirectoryObservations seen)
    {
        var layout = new DataLayout(seen.DataDirectory, seen.WalDirectory);
        var segments = Directory.Exists(layout.Wal) ? Directory.GetFiles(layout.Wal, "*.wal") : [];
        return new DateTimeOffset(segments.Append(layout.Database).Max(File.GetLastWriteTimeUtc));
    }

    private static string Absolute(string path) =>
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(SystemPath.Of(path)));

    // The file keeps an error for good, so only one that is about as new as the data tells how the last run ended.
    private static MemberError? LastErrorOf(DirectoryObservations seen)
    {
        var file = new LastError(RealDisk.Instance, seen.DataDirectory);
        var time = new DateTimeOffset(File.GetLastWriteTimeUtc(file.Path));
        return file.Read() is { } text && LastWriteOf(seen) <= time.AddSeconds(1)
            ? new MemberError(SecretValues.HideIn(text), Time: time)
            : null;
    }

    private static IDiskFile? Lock(TrialDisk disk, string database)
    {
        var file = disk.FileExists(database) ? disk.Open(database, DiskOpenMode.Read) : null;
        if (file?.TryLock(DiskLock.SharedFlock) == false)
        {
            file.Dispose();
            throw new OfflineException($"another process has locked {database}") { IsLocked = true };
        }

        return file;
    }

    private static List<string>? CheckPages(OfflineTools tools, string database)
    {
        using var disk = new TrialDisk(Named(tools.Progress));
        try
        {
            return IsWritten(disk, database)
                ? [.. DatabaseCheck.Run(new OfflineTools(disk), database).Problems.Select(static problem =>
                    problem.Place.Length > 0 ? $"{problem} ({problem.Place})" : $"{problem}")]
                : null;
        }
        catch (Exception problem) when (problem is InvariantException or CorruptionException)
        {
            // Only the trial decides whether the member starts.
            return [$"Damage has stopped the check of the pages: {problem.Message}"];
        }
    }

    private static Action<long, long>? Named(OfflineProgress? progress) =>
        progress is null ? null : (done, total) => progress("checking the pages", done, total);

    private static bool IsWritten(IDisk disk, string database)
    {
        try
        {
            return DatabaseOutline.Read(disk, database) is { } outline && outline != DatabaseOutline.Empty;
        }
        catch (CorruptionException)
        {
            return true;
        }
    }
}
