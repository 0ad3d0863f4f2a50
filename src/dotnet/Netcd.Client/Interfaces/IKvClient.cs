namespace Netcd.Client;

/// <summary>Reads and writes keys. <see cref="KvClient"/> implements it.</summary>
/// <example>
/// In a test with NSubstitute:
/// <code>
/// kv.GetStringAsync("greeting").Returns("hello");
/// </code>
/// </example>
public interface IKvClient
{
    /// <summary>Reads a key, or the range that the options select.</summary>
    Task<RangeResponse> GetAsync(
        EtcdBytes key, GetOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads a range in chunks, all at one revision. Only the last chunk has a header and a count. The server must be
    /// netcd, or etcd 3.7 or later. It refuses revision filters and every order except ascending keys. The client's
    /// timeout does not apply.
    /// </summary>
    IAsyncEnumerable<RangeResponse> GetStreamAsync(
        EtcdBytes key, GetOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Returns the value of a key as text; null if the key does not exist.</summary>
    /// <exception cref="FormatException">The value is not UTF-8.</exception>
    Task<string?> GetStringAsync(EtcdBytes key, CancellationToken cancellationToken = default);

    /// <summary>Returns all keys with a prefix, and their values, as text. The keys include the prefix.</summary>
    /// <exception cref="FormatException">A key or a value is not UTF-8.</exception>
    Task<IReadOnlyDictionary<string, string>> GetStringsAsync(
        EtcdBytes prefix, CancellationToken cancellationToken = default);

    /// <summary>Writes a key.</summary>
    Task<PutResponse> PutAsync(
        EtcdBytes key, EtcdBytes value, PutOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Deletes a key, or the range that the options select.</summary>
    Task<DeleteRangeResponse> DeleteAsync(
        EtcdBytes key, DeleteOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Deletes the history before a revision.</summary>
    Task<CompactionResponse> CompactAsync(
        long revision, CompactOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Reads keys with etcd's request message.</summary>
    Task<RangeResponse> RangeAsync(RangeRequest request, CancellationToken cancellationToken = default);

    /// <summary>Writes a key with etcd's request message.</summary>
    Task<PutResponse> PutAsync(PutRequest request, CancellationToken cancellationToken = default);

    /// <summary>Deletes keys with etcd's request message.</summary>
    Task<DeleteRangeResponse> DeleteRangeAsync(
        DeleteRangeRequest request, CancellationToken cancellationToken = default);

    /// <summary>
    /// Commits a transaction with etcd's request message. The client never repeats it, even if it only reads.
    /// </summary>
    Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken cancellationToken = default);

    /// <summary>Compacts the history with etcd's request message.</summary>
    Task<CompactionResponse> CompactAsync(CompactionRequest request, CancellationToken cancellationToken = default);
}
