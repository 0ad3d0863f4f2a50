using Netcd.Base;
using Netcd.Store.Storage;

namespace Netcd.State.Directory.Boot;

/// <summary>
/// Defragments the backend before it is used, if that frees enough space. Upstream: server/etcdserver/bootstrap.go,
/// maybeDefragBackend.
/// </summary>
internal static class StartDefragmentation
{
    /// <param name="backend">The backend, which was just opened.</param>
    /// <param name="thresholdBytes">Minimum free space for a defragmentation; zero means never.</param>
    /// <param name="log">Receives log lines.</param>
    public static void Run(Backend backend, long thresholdBytes, IMemberLog? log)
    {
        if (thresholdBytes == 0)
        {
            return;
        }

        var size = backend.SizeBytes;
        var used = backend.SizeInUseBytes;
        if (size - used < thresholdBytes)
        {
            log?.Log(
                RaftLogLevel.Information,
                "Skipping defragmentation",
                ("current-db-size-bytes", size),
                ("current-db-size-in-use-bytes", used),
                ("experimental-bootstrap-defrag-threshold-bytes", thresholdBytes));
            return;
        }

        try
        {
            backend.Defragment();
        }
        catch (CorruptionException) when (backend.Options.Damage is { GoesOn: true })
        {
            // It is reported, and the only voter goes on with the file as it is.
            return;
        }

        log?.Log(
            RaftLogLevel.Information,
            "finished defragmenting directory",
            ("current-db-size-bytes-diff", backend.SizeBytes - size),
            ("current-db-size-bytes", backend.SizeBytes));
    }
}
