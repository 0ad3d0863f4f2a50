namespace Netcd.Base.TestBuilds;

/// <summary>
/// The faults that a test build can put back: see <see cref="Plants"/>. Each summary says what goes wrong, and names
/// etcd's report if etcd had the fault. <c>tools/simulate --plants</c> prints the summaries.
/// </summary>
public enum Plant
{
    None,

    // The log and Raft.

    // Members and their peers.

    // Applying entries, leases and users.

    // The store.

    // Watches.

    // The API.
}
