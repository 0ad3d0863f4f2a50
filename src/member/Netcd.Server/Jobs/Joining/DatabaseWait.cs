using Netcd.Base;
using Netcd.Disk;
using Netcd.Server.Loops;
using Netcd.State.Directory.Files;

namespace Netcd.Server.Jobs.Joining;

/// <summary>
/// Waits while another process uses the data. Like etcd, it waits without a limit and logs that after ten seconds.
/// Nothing in the directory is read or cleaned up before. Source: openBackend of etcd's server/storage/backend.go.
/// </summary>
public static class DatabaseWait
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan SilentTime = TimeSpan.FromSeconds(10);

    /// <summary>Completes when no process has locked the database, or when there is none yet.</summary>
    public static async Task RunAsync(MemberOptions options, CancellationToken cancellation)
    {
        var path = new DataLayout(options.DataDirectory, options.WalDirectory).Database;
        var start = options.Time.GetTimestamp();
        var isTold = false;
        while (IsHeld(options.Disk, path))
        {
            var waited = options.Time.GetElapsedTime(start);
            if (!isTold && waited >= SilentTime)
            {
                isTold = true;
                options.Log?.Log(
                    RaftLogLevel.Information,
                    "db file is flocked by another process, or taking too long",
                    ("path", path),
                    ("took", waited));
            }

            await Task.Delay(RetryInterval, options.Time, cancellation);
        }
    }

    private static bool IsHeld(IDisk disk, string path)
    {
        if (!disk.FileExists(path))
        {
            return false;
        }

        // Closing the file releases the lock again; the caller then opens the database and locks it for good.
        using var file = disk.Open(path, DiskOpenMode.Read);
        return !file.TryLock(DiskLock.Flock);
    }
}
