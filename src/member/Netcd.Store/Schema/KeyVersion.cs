namespace Netcd.Store.Schema;

/// <summary>The three counters that the store keeps for a version of a key.</summary>
/// <param name="CreateRevision">Main revision of the put that began the key's current generation.</param>
/// <param name="ModRevision">Main revision of this version.</param>
/// <param name="Version">Number of puts since creation, from 1.</param>
public readonly record struct KeyVersion(long CreateRevision, long ModRevision, long Version);
