using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Endpoints;
using Netcd.Grpc;
using Netcd.Inspect.Reading;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Live;

/// <summary>Reads the keys and changes of a running cluster through etcd's usual API.</summary>
public sealed class ClusterReader : IStoreReader
{
    // A busy server can take much longer for a history than for one request.
    private static readonly TimeSpan StallTimeoutMin = TimeSpan.FromMinutes(1);

    private readonly EtcdClientOptions _options;
    private readonly ClusterReaderOptions _settings;
    private readonly EtcdClient _client;

    private EtcdClient? _pageClient;

    // By default, a server accepts this many operations in one transaction.
    private int _findsMax = 128;

    private ClusterReader(EtcdClientOptions options, ClusterReaderOptions settings, EtcdClient client)
    {
        (_options, _settings, _client) = (options, settings, client);
        Client = client.WithTimeout(settings.Timeout);
    }

    public string Name => string.Join(',', _options.Endpoints.Select(ShownEndpoint.Of));

    /// <summary>The cluster that has answered last, in hexadecimal digits; empty before the first read.</summary>
    public string ClusterId { get; private set; } = "";

    public int UnconfirmedHistories { get; private set; }

    /// <summary>The reader's client, with the time limit of its calls.</summary>
    public EtcdClient Client { get; }

    /// <summary>The compact revision that <see cref="GetStateAsync"/> returned last; null before that.</summary>
    internal long? CompactRevision { get; private set; }

    /// <summary>The cluster's revision in the last answer.</summary>
    internal long SeenRevision { get; private set; }

    /// <summary>How long to wait for the next changes of a history.</summary>
    internal TimeSpan StallTimeout => _settings.Timeout > StallTimeoutMin ? _settings.Timeout : StallTimeoutMin;

    /// <summary>Returns a reader with clients of its own, which it disposes.</summary>
    public static async Task<ClusterReader> ConnectAsync(
        EtcdClientOptions options, ClusterReaderOptions? settings = null)
    {
        settings ??= new();
        return new ClusterReader(options, settings, await settings.Connect(ForReading(options, int.MaxValue)));
    }

    /// <summary>
    /// Returns the options of a client that reads many keys and changes. If a watch gets ahead of its reader, it waits
    /// instead of filling the memory.
    /// </summary>
    /// <param name="options">The options of an ordinary client.</param>
    /// <param name="receiveBytesMax">The size of the largest answer that the client accepts.</param>
    /// <param name="isHandled">Selects errors that the caller recovers from. They are not logged.</param>
    public static EtcdClientOptions ForReading(
        EtcdClientOptions options, int receiveBytesMax, Func<StatusCode, bool>? isHandled = null)
    {
        var defaults = new EtcdClientOptions { Endpoints = [] };
        return options with
        {
            WatchBatchesMax = defaults.WatchBatchesMax,
            WatchBytesMax = defaults.WatchBytesMax,
            ReceiveBytesMax = Math.Min(options.ReceiveBytesMax, receiveBytesMax),

            // Readers find out which revisions have been compacted by trying to read them, so do not log this error.
            // Compare its text, because Go's grpc-proxy does not pass on its gRPC code.
            AttemptFailed = attempt =>
            {
                if (!attempt.Error.EndsWith(EtcdErrors.Compacted, StringComparison.Ordinal)
                    && isHandled?.Invoke(attempt.Code) != true)
                {
                    options.AttemptFailed?.Invoke(attempt);
                }
            },
        };
    }

    public async ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation)
    {
        var (probe, revision) = await FindProbeAsync(cancellation);
        var compacted = await FindCompactRevisionAsync(probe, revision, cancellation);
        CompactRevision = compacted;
        return new StoreSummary(revision, compacted, await FindDatabaseBytesAsync(cancellation)) { IsRunning = true };
    }

    public async IAsyncEnumerable<StoredKey> ReadKeysAsync(
        KeySpan span, long revision, bool withValues, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var size = new PageSize(withValues, _settings.HasSmallPages);
        var bounds = new PageBounds(span);
        var request = new RangeRequest { Revision = revision, KeysOnly = !withValues };
        while (true)
        {
            (request.Key, request.RangeEnd) = (Bytes(bounds.Next.Start), Bytes(bounds.Next.End));
            request.Limit = size.Keys;
            var canShrink = withValues && !span.IsSingle && size.Keys > 1;
            if (await ReadAsync(request, revision, canShrink, cancellation) is not { } page)
            {
                size.Shrink();
                continue;
            }

            foreach (var pair in page.Kvs)
            {
                yield return Stored(pair);
            }

            if (!bounds.TryAdvance(page))
            {
                yield break;
            }

            size.Learn(page);
            request.Revision = request.Revision == 0 ? page.Header.Revision : request.Revision;
        }
    }

    public async IAsyncEnumerable<StoredKey?> FindEachAsync(
        IReadOnlyList<KeyAt> keys, [EnumeratorCancellation] CancellationToken cancellation)
    {
        for (var next = 0; next < keys.Count;)
        {
            List<KeyAt> page = [.. keys.Skip(next).Take(_findsMax)];
            if (page.Count > 1 && await TryFindAsync(page, cancellation) is { } answer)
            {
                next += page.Count;
                foreach (var one in answer.Responses)
                {
                    yield return one.ResponseRange.Kvs is [var pair] ? Stored(pair) : null;
                }

                continue;
            }

            // If the page has failed for another reason than its size, this throws the proper error.
            yield return await this.FindAsync(page[0].Key, page[0].Revision, cancellation);
            (next, _findsMax) = (next + 1, page.Count > 1 ? page.Count / 2 : _findsMax);
        }
    }

    public async Task<CountedKeys> ReadPageAsync(KeySpan span, long revision, int limit, CancellationToken cancellation)
    {
        var request = new RangeRequest
        {
            Key = Bytes(span.Start),
            RangeEnd = Bytes(span.End),
            Revision = revision,
            Limit = limit,
            KeysOnly = true,
            CountOnly = limit == 0,
        };
        var page = (await ReadAsync(request, revision, canShrink: false, cancellation))!; // Null only if it can shrink.
        return new CountedKeys(
            [.. page.Kvs.Select(Stored)], page.Count, revision == 0 ? page.Header.Revision : revision);
    }

    public async IAsyncEnumerable<KeyChange> ReadChangesAsync(
        KeySpan span, long first, long last, [EnumeratorCancellation] CancellationToken cancellation)
    {
        first = Math.Max(first, 1);
        var end = last;
        bool? exists = null;
        if (span.IsSingle && first <= last)
        {
            // The last write of a key that still exists is its last change.
            var key = await this.FindAsync(span.Start, last, cancellation);
            (end, exists) = (key?.ModRevision ?? last, key is not null);
        }

        if (first > end)
        {
            yield break;
        }

        await using var history = new HistoryWatch(this, span, first, end) { KeyExists = exists };
        await foreach (var change in history.ReadAsync(cancellation))
        {
            yield return new KeyChange(
                change.Kv.ModRevision, change.Type == Event.Types.EventType.Delete, Stored(change.Kv));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await (_pageClient?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    /// <summary>Counts a history whose end is unknown, and warns of the first.</summary>
    internal void WarnOfUnconfirmed(long revision)
    {
        if (UnconfirmedHistories++ == 0 || _settings.RepeatsWarnings)
        {
            _settings.Warn?.Invoke(
                $"changes from revision {revision} on may be missing: this server or proxy cannot confirm that it has "
                + "sent the whole history");
        }
    }

    private static StoredKey Stored(KeyValue pair) => new(
        pair.Key.Memory, pair.Value.Memory, pair.CreateRevision, pair.ModRevision, pair.Version, pair.Lease);

    private static ByteString Bytes(ReadOnlyMemory<byte> bytes) => UnsafeByteOperations.UnsafeWrap(bytes);

    private async Task<EtcdClient> PageClientAsync()
    {
        // A server with a lower limit of operations calls a long transaction invalid.
        _pageClient ??= await _settings.Connect(ForReading(
            _options, PageSize.BytesMaxOf(_settings.HasSmallPages),
            static code => PageSize.CanCause(code) || code == StatusCode.InvalidArgument));
        return _pageClient.WithTimeout(_settings.Timeout);
    }

    // Only a transaction reads single keys at different revisions in one request.
    private async Task<TxnResponse?> TryFindAsync(List<KeyAt> keys, CancellationToken cancellation)
    {
        var reads = keys.Select(static one =>
            new RequestOp { RequestRange = new RangeRequest { Key = Bytes(one.Key), Revision = one.Revision } });
        try
        {
            return await (await PageClientAsync()).Kv.TxnAsync(new TxnRequest { Success = { reads } }, cancellation);
        }
        catch (EtcdException)
        {
            return null;
        }
    }

    // Returns null if a smaller page may succeed. One key is read without the limit for pages, so it always fits.
    private async Task<RangeResponse?> ReadAsync(
        RangeRequest request, long asked, bool canShrink, CancellationToken cancellation)
    {
        var client = canShrink ? await PageClientAsync() : Client;
        try
        {
            return Noted(await client.Kv.RangeAsync(request, cancellation));
        }
        catch (EtcdException problem) when (canShrink && PageSize.CanCause(problem.Code))
        {
            return null;
        }
        catch (EtcdException problem) when (problem.Is(EtcdErrors.Compacted))
        {
            throw new StoreReadException(
                request.Revision == asked
                    ? $"revision {asked} has been compacted"
                    : $"revision {request.Revision} was compacted while it was read: run the command again",
                problem)
            {
                IsCompacted = true,
            };
        }
        catch (EtcdException problem)
        {
            throw new StoreReadException(problem.Message, problem)
            {
                IsDenied = problem.Code == StatusCode.PermissionDenied,
            };
        }
    }

    private RangeResponse Noted(RangeResponse answer)
    {
        ClusterId = answer.Header is { ClusterId: not 0 and var id } ? $"{id:x}" : "";
        SeenRevision = answer.Header?.Revision ?? SeenRevision;
        return answer;
    }

    private async Task<(ByteString Key, long Revision)> FindProbeAsync(CancellationToken cancellation)
    {
        EtcdException? refusal = null;
        foreach (var key in _settings.ReadableKeys.Where(key => !key.IsEmpty).Append(new byte[1]).Select(Bytes))
        {
            try
            {
                var answer = await Client.Kv.RangeAsync(new RangeRequest { Key = key, KeysOnly = true }, cancellation);
                return (key, Noted(answer).Header.Revision);
            }
            catch (EtcdException problem) when (problem.Code == StatusCode.PermissionDenied)
            {
                refusal ??= problem;
            }
            catch (EtcdException problem)
            {
                throw new StoreReadException(problem.Message, problem);
            }
        }

        throw new StoreReadException(refusal!.Message, refusal); // Not null: the list has at least one key.
    }

    // The API does not return the compact revision, so search for it. Reads at older revisions fail, and reads at this
    // and later ones succeed.
    private async Task<long> FindCompactRevisionAsync(ByteString probe, long revision, CancellationToken cancellation)
    {
        if (await CanReadAsync(1))
        {
            return 0;
        }

        if (CompactRevision is > 1 and var known && known <= revision && await CanReadAsync(known)
            && !await CanReadAsync(known - 1))
        {
            return known;
        }

        var (compacted, readable) = (1L, revision);
        while (readable - compacted > 1)
        {
            var middle = compacted + ((readable - compacted) / 2);
            (compacted, readable) = await CanReadAsync(middle) ? (compacted, middle) : (middle, readable);
        }

        return readable;

        async Task<bool> CanReadAsync(long at)
        {
            try
            {
                await Client.Kv.RangeAsync(
                    new RangeRequest { Key = probe, Revision = at, KeysOnly = true }, cancellation);
                return true;
            }
            catch (EtcdException problem) when (problem.Is(EtcdErrors.Compacted))
            {
                return false;
            }
            catch (EtcdException problem)
            {
                throw new StoreReadException(problem.Message, problem);
            }
        }
    }

    private async Task<long> FindDatabaseBytesAsync(CancellationToken cancellation)
    {
        try
        {
            return (await Client.Maintenance.StatusAsync(cancellationToken: cancellation)).DbSize;
        }
        catch (EtcdException)
        {
            // The user may lack the permission for this request.
            return 0;
        }
    }
}

/// <summary>The settings of a <see cref="ClusterReader"/>.</summary>
public sealed record ClusterReaderOptions
{
    /// <summary>The time limit of each call.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Keys to ask for the store's revisions with, for a user who may read only some.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> ReadableKeys { get; init; } = [];

    /// <summary>Receives the warning that a history may be incomplete.</summary>
    public Action<string>? Warn { get; init; }

    /// <summary>Whether that warning is given for each history, instead of once.</summary>
    public bool RepeatsWarnings { get; init; }

    /// <summary>Whether reads take more and smaller pages, so that neither side needs much memory at once.</summary>
    public bool HasSmallPages { get; init; }

    /// <summary>Creates a client.</summary>
    public Func<EtcdClientOptions, Task<EtcdClient>> Connect { get; init; } =
        static options => Task.FromResult(new EtcdClient(options));
}
