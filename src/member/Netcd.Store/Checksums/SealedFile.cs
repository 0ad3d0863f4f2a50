using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Checksums;

/// <summary>Checks a database that no backend has open against its seal, as the device has it now.</summary>
public static class SealedFile
{
    private const int StepBytes = 4 << 20;

    /// <summary>Returns the last entry whose effects the file has. Null without a seal, or after a stop.</summary>
    /// <param name="disk">The disk with the file.</param>
    /// <param name="path">The file.</param>
    /// <param name="isStopping">Is asked after every few megabytes.</param>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    public static LogIndex? Check(IDisk disk, string path, Func<bool> isStopping)
    {
        using var database = BboltDatabase.Open(disk, path, new BboltOptions { ReadOnly = true, NoLock = true });
        if (Seal.Read(database) is not { } seal)
        {
            return null;
        }

        using var state = database.BeginRead();
        var check = new SealCheck(known: null, locates: false);
        var walk = database.BeginDeviceWalk(state, check.Walk);
        check.Begin(state, seal, walk);
        foreach (var step in (Func<long, bool>[])[check.Continue, walk.Device!.Continue]) // Such a walk has one.
        {
            while (step(StepBytes))
            {
                if (isStopping())
                {
                    return null;
                }
            }
        }

        // An empty bucket adds nothing to the seal, so its name may be damaged.
        return Enum.GetValues<BucketId>().All(id => state.TryGetBucket(Buckets.NameOf(id), out _))
            ? BackendFile.ReadConsistentIndex(state, path)
            : throw new CorruptionException(path, "a bucket is missing");
    }
}
