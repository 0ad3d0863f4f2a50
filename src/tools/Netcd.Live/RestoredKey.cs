using Netcd.Inspect.Reading;

namespace Netcd.Live;

/// <summary>A deleted key that comes back.</summary>
/// <param name="Key">The key with the value to write, and with the lease that it had.</param>
/// <param name="DeletedAt">The revision of its deletion; 0 if the source still has it.</param>
/// <param name="Lease">The lease that it gets; 0 for none.</param>
/// <param name="Notes">What the user should know.</param>
public sealed record RestoredKey(StoredKey Key, long DeletedAt, long Lease, IReadOnlyList<string> Notes)
{
    public bool LosesLease => Key.Lease != Lease;
}
