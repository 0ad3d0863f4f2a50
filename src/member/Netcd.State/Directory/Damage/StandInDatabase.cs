using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Membership;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.State.Directory.Damage;

/// <summary>
/// The database of a member in quarantine. It has only the members, so that the usual loops can vote, store the log and
/// follow changes of members. Each start makes a new one, and the damaged file stays as it is.
/// </summary>
internal static class StandInDatabase
{
    /// <summary>Returns what the damaged file says about the cluster, if that can be trusted.</summary>
    internal static DatabaseOutline Outline(IDisk disk, DataLayout layout, Snapshot snapshot)
    {
        try
        {
            if (DatabaseOutline.Read(disk, layout.Database) is { } outline
                && outline.ConsistentIndex >= snapshot.Metadata.Index)
            {
                _ = (MembershipStore.Read(outline), outline.ConsistentTerm);
                return outline;
            }
        }
        catch (CorruptionException)
        {
            // The snapshot and the log have the members too.
        }

        return DatabaseOutline.Empty;
    }

    /// <summary>Deletes the one of an earlier start.</summary>
    internal static void Delete(IDisk disk, DataLayout layout)
    {
        if (disk.DirectoryExists(layout.StandIn))
        {
            disk.DeleteDirectory(layout.StandIn);
        }
    }

    /// <param name="options">The member's.</param>
    /// <param name="layout">Its files.</param>
    /// <param name="outline">What is left of the real database.</param>
    /// <param name="members">The members as of <paramref name="applied"/>.</param>
    /// <param name="applied">The entries up to this one count as applied.</param>
    /// <param name="onFatal">Called if a commit fails.</param>
    internal static Backend Create(
        DirectoryOptions options,
        DataLayout layout,
        DatabaseOutline outline,
        MembershipView members,
        (LogIndex Index, Term Term) applied,
        Action<Exception> onFatal)
    {
        Delete(options.Disk, layout);
        options.Disk.CreateDirectory(layout.StandIn);
        var backend = Backend.Open(options.Disk, layout.StandInDatabase, options.Backend, onFatal);
        try
        {
            using (backend.EnterWrite())
            {
                backend.SetConsistent(applied.Index, applied.Term);
                if (outline.OldestEtcd is { } release)
                {
                    MetaBucket.WriteOldestEtcd(backend, release, applied.Index);
                }
            }

            MembershipCorrection.Run(backend, members, log: null);
            return backend;
        }
        catch
        {
            backend.Dispose();
            throw;
        }
    }
}
