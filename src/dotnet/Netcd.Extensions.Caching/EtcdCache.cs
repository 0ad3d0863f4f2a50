using System.Text;
using Microsoft.Extensions.Caching.Distributed;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.Mvcc;

namespace Netcd.Extensions.Caching;

/// <summary>
/// A distributed cache in etcd. An entry that expires has a lease of its own. A read renews it if the expiration is
/// sliding, which writes nothing. Thread-safe.
/// </summary>
public sealed class EtcdCache : IDistributedCache
{
    // etcd grants no longer lease. It is 285 years.
    private const long TtlSecondsMax = 9_000_000_000;

    // A write that is canceled gets this long to finish, because its steps would leave leases behind.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    // This outlasts an election, and the program can still answer its own caller.
    private static readonly FailoverOptions Failover = new() { QuorumTimeout = TimeSpan.FromSeconds(5) };

    // It refuses half of a surrogate pair. Replacing that would give different keys the same entry.
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly IEtcdClient _client;
    private readonly string _prefix;

    /// <summary>Creates a cache whose keys begin with a prefix. It does not dispose the client.</summary>
    public EtcdCache(IEtcdClient client, string prefix)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(prefix);

        // A mock would return another mock as its view.
        (_client, _prefix) = (client is EtcdClient real ? real.WithFailover(Failover) : client, prefix);
    }

    private DateTimeOffset Now => _client.Options.Time.GetUtcNow();

    /// <inheritdoc/>
    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        (await ReadAsync(key, token).ConfigureAwait(false))?.Data.ToArray();

    /// <inheritdoc/>
    public Task RefreshAsync(string key, CancellationToken token = default) => ReadAsync(key, token);

    /// <inheritdoc/>
    public async Task SetAsync(
        string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        ArgumentNullException.ThrowIfNull(options);
        var (name, now) = (KeyOf(key), Now);
        var left = options.AbsoluteExpirationRelativeToNow ?? (options.AbsoluteExpiration - now);
        if (left <= TimeSpan.Zero)
        {
            throw new ArgumentOutOfRangeException(
                nameof(options), options.AbsoluteExpiration, "The absolute expiration must be in the future.");
        }

        var isSliding = options.SlidingExpiration is { } sliding && !(left <= sliding);
        var expiresAt = now.ToUnixTimeMilliseconds() + (long?)left?.TotalMilliseconds ?? CacheEntry.Never;
        var entry = new CacheEntry(value, isSliding, expiresAt).Encode();
        await WithGraceAsync(
            late => WriteAsync(name, entry, isSliding ? options.SlidingExpiration : left, late), token)
            .ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task RemoveAsync(string key, CancellationToken token = default)
    {
        var name = KeyOf(key);
        await WithGraceAsync(late => DeleteAsync(name, late), token).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public byte[]? Get(string key) => BlockingWait.For(GetAsync(key));

    /// <inheritdoc/>
    public void Refresh(string key) => BlockingWait.For(RefreshAsync(key));

    /// <inheritdoc/>
    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) =>
        BlockingWait.For(SetAsync(key, value, options));

    /// <inheritdoc/>
    public void Remove(string key) => BlockingWait.For(RemoveAsync(key));

    private async Task WithGraceAsync(Func<CancellationToken, Task> write, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        using var late = new CancellationTokenSource(Timeout.InfiniteTimeSpan, _client.Options.Time);
        using var delay = token.Register(() => late.CancelAfter(Grace));
        try
        {
            await write(late.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException problem) when (token.IsCancellationRequested)
        {
            throw new OperationCanceledException(problem.Message, problem, token);
        }
    }

    private async Task WriteAsync(byte[] name, byte[] entry, TimeSpan? time, CancellationToken token)
    {
        var lease = await GrantAsync(time, token).ConfigureAwait(false);
        try
        {
            var options = new PutOptions { Lease = lease, PreviousKv = true };
            var put = await _client.Kv.PutAsync(name, entry, options, token).ConfigureAwait(false);
            await RevokeLeaseOfAsync(put.PrevKv, token).ConfigureAwait(false);
        }
        catch (EtcdException problem) when (problem.Is(EtcdErrors.LeaseNotFound))
        {
            // The entry has expired before it was written. The former one must not stay in its place.
            await DeleteAsync(name, token).ConfigureAwait(false);
        }
        catch (EtcdException problem) when (problem.Code is StatusCode.InvalidArgument
            or StatusCode.ResourceExhausted or StatusCode.PermissionDenied)
        {
            await RevokeAsync(lease, token).ConfigureAwait(false);
            throw;
        }
    }

    private async Task DeleteAsync(byte[] name, CancellationToken token)
    {
        var deletion = await _client.Kv.DeleteAsync(name, new DeleteOptions { PreviousKv = true }, token)
            .ConfigureAwait(false);
        await RevokeLeaseOfAsync(deletion.PrevKvs.FirstOrDefault(), token).ConfigureAwait(false);
    }

    private byte[] KeyOf(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return Utf8.GetBytes(_prefix + key);
    }

    private async Task<CacheEntry?> ReadAsync(string key, CancellationToken token)
    {
        var name = KeyOf(key);
        var pair = await PairAsync().ConfigureAwait(false);
        if (Live(pair) is not { IsSliding: true } || pair!.Lease == 0) // An entry comes from a pair.
        {
            return Live(pair);
        }

        try
        {
            await _client.Leases.KeepAliveOnceAsync(pair.Lease, token).ConfigureAwait(false);
            return Live(pair);
        }
        catch (EtcdException problem) when (problem.Is(EtcdErrors.LeaseNotFound))
        {
            // The entry has just expired, or a newer one has replaced it. That one has all of its time left.
            var newer = await PairAsync().ConfigureAwait(false);
            return newer?.Lease == pair.Lease ? null : Live(newer);
        }

        async Task<KeyValue?> PairAsync() =>
            (await _client.Kv.GetAsync(name, null, token).ConfigureAwait(false)).Kvs.FirstOrDefault();
    }

    // A lease may last longer than the entry: it counts whole seconds, and begins again with each new leader.
    private CacheEntry? Live(KeyValue? pair) =>
        CacheEntry.Decode(pair?.Value) is { } entry && Now.ToUnixTimeMilliseconds() < entry.ExpiresAt ? entry : null;

    private async Task<long> GrantAsync(TimeSpan? time, CancellationToken token) =>
        time is { TotalSeconds: <= TtlSecondsMax and var seconds }
            ? (await _client.Leases.GrantAsync((long)Math.Ceiling(seconds), 0, token).ConfigureAwait(false)).ID
            : 0;

    // Otherwise an entry that is written often would leave thousands of leases. The lease of another program's value
    // may have more keys, so it stays.
    private Task RevokeLeaseOfAsync(KeyValue? former, CancellationToken token) =>
        former is not null && CacheEntry.Decode(former.Value) is not null
            ? RevokeAsync(former.Lease, token)
            : Task.CompletedTask;

    private async Task RevokeAsync(long lease, CancellationToken token)
    {
        try
        {
            if (lease != 0)
            {
                await _client.Leases.RevokeAsync(lease, token).ConfigureAwait(false);
            }
        }
        catch (EtcdException)
        {
            // It has expired, or will.
        }
    }
}
