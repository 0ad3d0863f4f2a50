namespace Netcd.Client;

/// <summary>Creates the conditions of a transaction.</summary>
/// <example>
/// <code>
/// // Create the key only if it does not exist.
/// var answer = await client.Kv.Txn()
///     .If(Cmp.CreateRevision("key").EqualTo(0))
///     .Then(Op.Put("key", "mine"))
///     .Else(Op.Get("key"))
///     .CommitAsync();
/// </code>
/// </example>
public static class Cmp
{
    /// <summary>Compares the number of writes since the key was created; 0 if the key does not exist.</summary>
    public static CmpNumber Version(EtcdBytes key) => new(key, Compare.Types.CompareTarget.Version);

    /// <summary>Compares the revision at which the key was created; 0 if the key does not exist.</summary>
    public static CmpNumber CreateRevision(EtcdBytes key) => new(key, Compare.Types.CompareTarget.Create);

    /// <summary>Compares the revision at which the key was last written; 0 if the key does not exist.</summary>
    public static CmpNumber ModRevision(EtcdBytes key) => new(key, Compare.Types.CompareTarget.Mod);

    /// <summary>Compares the ID of the key's lease; 0 if it has none.</summary>
    public static CmpNumber Lease(EtcdBytes key) => new(key, Compare.Types.CompareTarget.Lease);

    /// <summary>Compares the key's value.</summary>
    public static CmpValue Value(EtcdBytes key) => new(key);

    /// <summary>Applies the condition to all keys from its own to an end, which is not included.</summary>
    public static Compare WithRange(this Compare compare, EtcdBytes end)
    {
        compare.RangeEnd = end.Bytes;
        return compare;
    }

    /// <summary>Applies the condition to all keys that start with its own.</summary>
    public static Compare WithPrefix(this Compare compare)
    {
        var range = KeyRange.Prefix(compare.Key);
        compare.Key = range.Key.Bytes;
        compare.RangeEnd = range.End.Bytes;
        return compare;
    }
}
