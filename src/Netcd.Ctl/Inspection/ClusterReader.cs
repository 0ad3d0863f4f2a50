using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Ctl.Session;
using Netcd.Grpc;
using Netcd.Inspect.Reading;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Ctl.Inspection;

/// <summary>Reads the keys and changes of a running cluster through etcd's usual API.</summary>
internal sealed class ClusterReader : IStoreReader
{
    // A busy server can take much longer for a history than for one request.
    private static readonly TimeSpan StallTimeoutMin = TimeSpan.FromMinutes(1);

    private readonly CommandSession _session;
    private readonly string[] _arguments;
    private EtcdClient? _pageClient;
    private bool _hasWarned;

    private ClusterReader(CommandSession session, EtcdClient client, IReadOnlyList<string> arguments)
    {
        _session = session;
        Client = client;
        _arguments = [.. arguments];
    }

    public string Name => string.Join(',', _session.Endpoints);

    /// <summary>The client, for commands that also write.</summary>
    public EtcdClient Client { get; }

    /// <summary>The compact revision that <see cref="GetStateAsync"/> returned last; null before that.</summary>
    public long? CompactRevision { get; private set; }

    /// <summary>How long to wait for the next changes of a history.</summary>
    public TimeSpan StallTimeout =>
        _session.CommandTimeout > StallTimeoutMin ? _session.CommandTimeout : StallTimeoutMin;

    /// <summary>A <see cref="StoreOpener"/> for the cluster that the global flags name.</summary>
    public static async ValueTask<IStoreReader> OpenAsync(Invocation invocation) => await ConnectAsync(invocation);

    public static async Task<ClusterReader> ConnectAsync(Invocation invocation)
    {
        var session = await CommandSession.OpenAsync(invocation);
        try
        {
            return new ClusterReader(session, await session.ConnectReaderAsync(), invocation.Arguments);
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    public async ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation)
    {
        var (probe, revision) = await FindProbeAsync(cancellation);
        var compacted = await FindCompactRevisionAsync(probe, revision, cancellation);
        CompactRevision = compacted;
        return new StoreSummary(revision, compacted, await FindDatabaseBytesAsync(cancellation));
    }

    public async IAsyncEnumerable<StoredKey> ReadKeysAsync(
        KeySpan span, long revision, bool withValues, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var size = new PageSize(withValues);
        var request = new RangeRequest
        {
            Key = Bytes(span.Start),
            RangeEnd = Bytes(span.End),
            Revision = revision,
            KeysOnly = !withValues,
        };
        while (true)
        {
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

            if (!page.More || page.Kvs.Count == 0)
            {
                yield break;
            }

            // The next page begins after the last key, at the same revision.
            size.Learn(page);
            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
            request.Revision = request.Revision == 0 ? page.Header.Revision : request.Revision;
        }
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

    /// <summary>Prints a warning, unless this reader has printed one.</summary>
    public void WarnOnce(string text)
    {
        if (!_hasWarned)
        {
            _hasWarned = true;
            _session.Console.WriteErrorLine($"Warning: {text}");
        }
    }

    public ValueTask DisposeAsync() => _session.DisposeAsync();

    private static StoredKey Stored(KeyValue pair) => new(
        pair.Key.Memory, pair.Value.Memory, pair.CreateRevision, pair.ModRevision, pair.Version, pair.Lease);

    private static ByteString Bytes(ReadOnlyMemory<byte> bytes) => UnsafeByteOperations.UnsafeWrap(bytes);

    // Returns null if a smaller page may succeed. One key is read without the limit for pages, so it always fits.
    private async Task<RangeResponse?> ReadAsync(
        RangeRequest request, long asked, bool canShrink, CancellationToken cancellation)
    {
        var client = canShrink
            ? _pageClient ??= await _session.ConnectReaderAsync(PageSize.BytesMax, PageSize.CanCause)
            : Client;
        try
        {
            return await client.Kv.RangeAsync(request, cancellation);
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
                problem);
        }
        catch (EtcdException problem)
        {
            throw new StoreReadException(problem.Message, problem)
            {
                IsDenied = problem.Code == StatusCode.PermissionDenied,
            };
        }
    }

    // A user may be allowed to read only some keys. Try those that the command names first.
    private async Task<(ByteString Key, long Revision)> FindProbeAsync(CancellationToken cancellation)
    {
        EtcdException? refusal = null;
        foreach (var argument in _arguments.Where(argument => argument.Length > 0).Append("\0"))
        {
            var key = Arguments.Key(argument).Bytes;
            try
            {
                var answer = await Client.Kv.RangeAsync(new RangeRequest { Key = key, KeysOnly = true }, cancellation);
                return (key, answer.Header.Revision);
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
