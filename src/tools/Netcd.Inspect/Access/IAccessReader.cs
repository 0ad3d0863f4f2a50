namespace Netcd.Inspect.Access;

/// <summary>Reads the leases, users and roles of a store. It never returns a password's hash.</summary>
public interface IAccessReader
{
    /// <summary>Returns the IDs of all leases, in any order.</summary>
    Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellation);

    /// <summary>Returns a lease with at most this many of its keys; null if it does not exist.</summary>
    Task<LeaseFacts?> FindLeaseAsync(long id, int keysMax, CancellationToken cancellation);

    /// <summary>Returns at most this many users, and as many roles.</summary>
    Task<Accounts> ReadAccountsAsync(int limit, CancellationToken cancellation);
}
