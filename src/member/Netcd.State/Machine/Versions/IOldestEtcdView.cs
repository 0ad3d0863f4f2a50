namespace Netcd.State.Machine.Versions;

/// <summary>The oldest release of etcd in the cluster as applied, for reading. Thread safe.</summary>
public interface IOldestEtcdView
{
    /// <summary>The release that the log named last.</summary>
    OldestEtcd OldestEtcd { get; }

    /// <summary>
    /// The oldest release that this member found when it joined, until the log names one. An etcd member that joined
    /// would read the earlier entries by the rules of that release too.
    /// </summary>
    OldestEtcd Assumed { get; }

    /// <summary>The release whose rules for learners and transactions are in force.</summary>
    OldestEtcd Followed { get; }
}
