using Netcd.Base;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;

namespace Netcd.State.Machine.Versions;

/// <summary>
/// The version stored in the database. The key exists since schema 3.6; a cluster that went back to 3.5 must not have
/// it. Upstream: server/storage/schema.
/// </summary>
public static class StoredVersion
{
    /// <summary>The first release that stores its version.</summary>
    public static readonly Release First = new(3, 6);

    private const string Before = "3.5.0";

    /// <summary>
    /// Returns the schema's version. Versions below 3.6 are recognized by the term of the consistent index, which was
    /// added in 3.5. Empty if that is missing, too.
    /// </summary>
    public static string Detect(MvccStore store) =>
        store.StorageVersion ?? (store.Backend.ConsistentTerm != Term.Zero ? Before : string.Empty);

    /// <summary>
    /// Adjusts the stored version to the cluster's version, if that is known. Returns whether it had to be changed.
    /// </summary>
    public static bool Settle(MvccStore store, string clusterVersion, IMemberLog? log)
    {
        if (!Release.TryParse(clusterVersion, out var cluster))
        {
            return false;
        }

        var backend = store.Backend;
        var wanted = cluster < First ? null : Release.Min(cluster, Release.Own).ToString();
        if (MetaBucket.ReadStorageVersion(backend) == wanted)
        {
            return false;
        }

        log?.Log(
            RaftLogLevel.Information,
            "cluster version differs from storage version.",
            ("cluster-version", clusterVersion),
            ("storage-version", Detect(store)));
        using (backend.EnterWrite())
        {
            MetaBucket.WriteStorageVersion(backend, wanted);
        }

        log?.Log(RaftLogLevel.Information, "updated storage version", ("new-storage-version", wanted ?? Before));
        return true;
    }
}
