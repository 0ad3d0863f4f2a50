namespace Netcd.Client;

/// <summary>Creates the operations of a transaction.</summary>
/// <example><code>await client.Kv.Txn().Then(Op.Put("a", "1"), Op.Delete("b")).CommitAsync();</code></example>
public static class Op
{
    /// <summary>Reads a key or a range.</summary>
    public static RequestOp Get(EtcdBytes key, GetOptions? options = null) =>
        new() { RequestRange = (options ?? KvClient.DefaultGet).ToRequest(key) };

    /// <summary>Writes a key.</summary>
    public static RequestOp Put(EtcdBytes key, EtcdBytes value, PutOptions? options = null) =>
        new() { RequestPut = (options ?? KvClient.DefaultPut).ToRequest(key, value) };

    /// <summary>Deletes a key or a range.</summary>
    public static RequestOp Delete(EtcdBytes key, DeleteOptions? options = null) =>
        new() { RequestDeleteRange = (options ?? KvClient.DefaultDelete).ToRequest(key) };

    /// <summary>Runs a nested transaction.</summary>
    public static RequestOp Txn(
        IEnumerable<Compare> when, IEnumerable<RequestOp> then, IEnumerable<RequestOp>? otherwise = null) =>
        new()
        {
            RequestTxn = new TxnRequest { Compare = { when }, Success = { then }, Failure = { otherwise ?? [] } },
        };
}
