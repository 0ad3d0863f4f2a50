using System.Runtime.CompilerServices;
using System.Text.Unicode;
using Netcd.Base.GoSyntax;
using Netcd.Client.Calls;

namespace Netcd.Client;

/// <summary>
/// Reads and writes keys. Every call exists in two forms: with options, and with etcd's request message. Reads are
/// repeated at another endpoint while members are unavailable. Writes are repeated only if they certainly reached no
/// member, so a write that fails with Unavailable or DeadlineExceeded may have been carried out. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// await client.Kv.PutAsync("greeting", "hello");
/// var answer = await client.Kv.GetAsync("greeting");
/// Console.WriteLine(answer.Kvs[0].Value.ToStringUtf8());
/// </code>
/// </example>
public sealed class KvClient : IKvClient
{
    private const string RangeStreamPath = "/etcdserverpb.KV/RangeStream";

    internal static readonly GetOptions DefaultGet = new();
    internal static readonly PutOptions DefaultPut = new();
    internal static readonly DeleteOptions DefaultDelete = new();

    private static readonly ClientMethod<RangeResponse> RangeRpc =
        new("/etcdserverpb.KV/Range", RangeResponse.Parser, RetryClass.Repeatable);

    private static readonly ClientMethod<PutResponse> PutRpc =
        new("/etcdserverpb.KV/Put", PutResponse.Parser, RetryClass.Once);

    private static readonly ClientMethod<DeleteRangeResponse> DeleteRangeRpc =
        new("/etcdserverpb.KV/DeleteRange", DeleteRangeResponse.Parser, RetryClass.Once);

    private static readonly ClientMethod<TxnResponse> TxnRpc =
        new("/etcdserverpb.KV/Txn", TxnResponse.Parser, RetryClass.Once);

    private static readonly ClientMethod<CompactionResponse> CompactRpc =
        new("/etcdserverpb.KV/Compact", CompactionResponse.Parser, RetryClass.Once);

    private readonly EtcdClient _client;

    internal KvClient(EtcdClient client) => _client = client;

    /// <inheritdoc/>
    public Task<RangeResponse> GetAsync(
        EtcdBytes key, GetOptions? options = null, CancellationToken cancellationToken = default) =>
        RangeAsync((options ?? DefaultGet).ToRequest(key), cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<RangeResponse> GetStreamAsync(
        EtcdBytes key,
        GetOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var request = (options ?? DefaultGet).ToRequest(key);
        if (request is
            { SortOrder: RangeRequest.Types.SortOrder.None, SortTarget: not RangeRequest.Types.SortTarget.Key })
        {
            // The request means the same with this order. Without it, etcd 3.7 repeats and loses keys.
            request.SortOrder = RangeRequest.Types.SortOrder.Ascend;
        }

        var space = _client.KeySpace;
        var messages = AnswerStream.ReadAsync(
            _client, RangeStreamPath, space?.Inside(request) ?? request, RangeStreamResponse.Parser, cancellationToken);
        await foreach (var message in messages.ConfigureAwait(false))
        {
            var chunk = RangeStreamResponse.Parser.ParseFrom(message.Span).RangeResponse ?? new RangeResponse();
            space?.Outside(chunk);
            yield return chunk;
        }
    }

    /// <inheritdoc/>
    public async Task<string?> GetStringAsync(EtcdBytes key, CancellationToken cancellationToken = default) =>
        (await GetAsync(key, null, cancellationToken).ConfigureAwait(false)).Kvs is [var pair]
            ? TextOf(pair.Value, pair.Key)
            : null;

    /// <inheritdoc/>
    public async Task<IReadOnlyDictionary<string, string>> GetStringsAsync(
        EtcdBytes prefix, CancellationToken cancellationToken = default) =>
        (await GetAsync(prefix, new GetOptions { IsPrefix = true }, cancellationToken).ConfigureAwait(false)).Kvs
            .ToDictionary(
                static pair => TextOf(pair.Key, pair.Key), static pair => TextOf(pair.Value, pair.Key),
                StringComparer.Ordinal);

    /// <inheritdoc/>
    public Task<PutResponse> PutAsync(
        EtcdBytes key, EtcdBytes value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        PutAsync((options ?? DefaultPut).ToRequest(key, value), cancellationToken);

    /// <inheritdoc/>
    public Task<DeleteRangeResponse> DeleteAsync(
        EtcdBytes key, DeleteOptions? options = null, CancellationToken cancellationToken = default) =>
        DeleteRangeAsync((options ?? DefaultDelete).ToRequest(key), cancellationToken);

    /// <summary>Starts building a transaction.</summary>
    public Txn Txn() => new(this);

    /// <inheritdoc/>
    public Task<CompactionResponse> CompactAsync(
        long revision, CompactOptions? options = null, CancellationToken cancellationToken = default) =>
        CompactAsync(
            new CompactionRequest { Revision = revision, Physical = options is { IsPhysical: true } },
            cancellationToken);

    /// <inheritdoc/>
    public Task<RangeResponse> RangeAsync(RangeRequest request, CancellationToken cancellationToken = default) =>
        _client.KeySpace is { } space
            ? WithinAsync(RangeRpc, space.Inside(request), space.Outside, cancellationToken)
            : _client.CallAsync(RangeRpc, request, cancellationToken);

    /// <inheritdoc/>
    public Task<PutResponse> PutAsync(PutRequest request, CancellationToken cancellationToken = default) =>
        _client.KeySpace is { } space
            ? WithinAsync(PutRpc, space.Inside(request), space.Outside, cancellationToken)
            : _client.CallAsync(PutRpc, request, cancellationToken);

    /// <inheritdoc/>
    public Task<DeleteRangeResponse> DeleteRangeAsync(
        DeleteRangeRequest request, CancellationToken cancellationToken = default) =>
        _client.KeySpace is { } space
            ? WithinAsync(DeleteRangeRpc, space.Inside(request), space.Outside, cancellationToken)
            : _client.CallAsync(DeleteRangeRpc, request, cancellationToken);

    /// <inheritdoc/>
    public Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken cancellationToken = default) =>
        _client.KeySpace is { } space
            ? WithinAsync(TxnRpc, space.Inside(request), space.Outside, cancellationToken)
            : _client.CallAsync(TxnRpc, request, cancellationToken);

    /// <inheritdoc/>
    public Task<CompactionResponse> CompactAsync(
        CompactionRequest request, CancellationToken cancellationToken = default) =>
        _client.CallAsync(CompactRpc, request, cancellationToken);

    // Replacing the bytes would damage a value that the caller writes back.
    private static string TextOf(ByteString bytes, ByteString key) => Utf8.IsValid(bytes.Span)
        ? bytes.ToStringUtf8()
        : throw new FormatException(
            $"the key {GoText.Quote(key.ToStringUtf8())} or its value is not UTF-8 text: read it with GetAsync");

    private async Task<TResponse> WithinAsync<TResponse>(
        ClientMethod<TResponse> rpc, IMessage request, Action<TResponse> outside, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse>
    {
        var response = await _client.CallAsync(rpc, request, cancellationToken).ConfigureAwait(false);
        outside(response);
        return response;
    }
}
