namespace Netcd.Client;

/// <summary>Builds transactions for any <see cref="IKvClient"/>.</summary>
/// <example>
/// <code>
/// IKvClient kv = client.Kv;
/// await kv.Txn().Then(Op.Put("a", "1"), Op.Put("b", "2")).CommitAsync();
/// </code>
/// </example>
public static class KvClientExtensions
{
    /// <summary>Starts building a transaction. A mock receives it as <see cref="IKvClient.TxnAsync"/>.</summary>
    public static Txn Txn(this IKvClient kv)
    {
        ArgumentNullException.ThrowIfNull(kv);
        return new Txn(kv);
    }
}
