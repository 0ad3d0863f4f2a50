using Netcd.Base;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live;

/// <summary>Writes keys, several per transaction, but skips those that have changed since they were seen.</summary>
public sealed class KeyRestorer(ClusterReader cluster) : IRestoreTarget
{
    // By default, a server accepts 128 operations and 1.5 MiB in one transaction.
    private const int KeysMax = 100;
    private const int BytesMax = 1 << 20;

    private readonly List<GuardedWrite> _batch = [];
    private readonly List<ReadOnlyMemory<byte>> _skipped = [];
    private long _bytes;

    public IStoreReader Reader => cluster;

    /// <inheritdoc cref="ClusterReader.ClusterId"/>
    public string ClusterId => cluster.ClusterId;

    public FormerLeases Leases { get; } = new(cluster);

    public WriteTally Tally { get; } = new();

    /// <summary>Gets the number of written keys after each transaction.</summary>
    public Func<long, Task>? OnWritten { get; set; }

    public long Restored => Tally.Written;

    public IReadOnlyList<ReadOnlyMemory<byte>> Skipped => _skipped;

    public async Task AddAsync(StoredKey key, CancellationToken cancellation)
    {
        var lease = await Leases.IfRunningAsync(key.Lease, cancellation);
        var write = new GuardedWrite(key.Key, 0) { Value = key.Value, Lease = lease, CreatesObject = true };
        await AddAsync(write, cancellation);
    }

    public async Task AddAsync(GuardedWrite key, CancellationToken cancellation)
    {
        Tally.HasBegun = true;
        var bytes = key.Key.Length + key.Value.Length;
        if (_batch.Count == KeysMax || (_batch.Count > 0 && _bytes + bytes > BytesMax))
        {
            await FlushAsync(cancellation);
        }

        _batch.Add(key);
        _bytes += bytes;
    }

    public async Task FlushAsync(CancellationToken cancellation)
    {
        if (_batch.Count > 0 && !await WriteAsync(_batch, cancellation))
        {
            foreach (var key in _batch)
            {
                if (!await WriteAsync([key], cancellation))
                {
                    _skipped.Add(key.Key.ToArray());
                }
            }
        }

        _batch.Clear();
        _bytes = 0;
    }

    /// <summary>Writes one key at once. Returns false if it has changed.</summary>
    /// <exception cref="EtcdException">The cluster has refused the write, or has not answered.</exception>
    public async Task<bool> TryWriteAsync(GuardedWrite write, CancellationToken cancellation) =>
        (await cluster.Client.Kv.TxnAsync(RequestOf([write]), cancellation)).Succeeded;

    public async Task<bool> TryReplaceAsync(StoredKey read, ReadOnlyMemory<byte> value, CancellationToken cancellation)
    {
        try
        {
            return await TryWriteAsync(new GuardedWrite(read.Key, read.ModRevision) { Value = value }, cancellation);
        }
        catch (EtcdException problem) when (problem.Code == StatusCode.PermissionDenied)
        {
            throw new StoreReadException(problem.Message, problem) { IsDenied = true };
        }
        catch (EtcdException problem)
        {
            throw new StoreReadException(problem.Message, problem);
        }
    }

    private static TxnRequest RequestOf(List<GuardedWrite> writes) => new()
    {
        Compare = { writes.Select(static one => Cmp.ModRevision(one.Key).EqualTo(one.SeenRevision)) },
        Success =
        {
            writes.Select(static one => one.IsDeletion
                ? Op.Delete(one.Key)
                : Op.Put(one.Key, one.Value, new PutOptions
                {
                    Lease = one.Lease ?? 0, IgnoreLease = one is { SeenRevision: > 0, Lease: null },
                })),
        },
    };

    private async Task<bool> WriteAsync(List<GuardedWrite> keys, CancellationToken cancellation)
    {
        // A transaction that was sent is awaited, so that the count is exact.
        cancellation.ThrowIfCancellationRequested();
        try
        {
            var answer = await cluster.Client.Kv.TxnAsync(RequestOf(keys), CancellationToken.None);
            if (answer.Succeeded)
            {
                Tally.Add(keys, answer.Header.Revision - 1, isCertain: true);
                await (OnWritten?.Invoke(Restored) ?? Task.CompletedTask);
            }

            return answer.Succeeded;
        }
        catch (EtcdException problem) when (keys.Count > 1 && (problem.Is(EtcdErrors.TooManyOperations)
            || problem.Is(EtcdErrors.RequestTooLarge)
            || (problem.Code == StatusCode.ResourceExhausted && IsRefusal(problem))))
        {
            // This server has lower limits, so the keys are written one by one.
            return false;
        }
        catch (EtcdException problem) when (problem.Is(EtcdErrors.RequestTooLarge)
            || problem.Message.Contains("message larger than max", StringComparison.Ordinal))
        {
            throw new StoreReadException(
                $"{VisibleText.Of(keys[0].Key.Span)} is too large: {problem.Message}. Raise --max-request-bytes of "
                + $"both etcdctl and the server above its {keys[0].Value.Length} bytes");
        }
        catch (EtcdException problem)
        {
            if (!IsRefusal(problem))
            {
                Tally.Add(keys, cluster.SeenRevision, isCertain: false);
            }

            throw new StoreReadException(
                problem.Is(EtcdErrors.LeaseNotFound) ? "a lease has ended since the plan was made" : problem.Message);
        }
    }

    // A write that exceeds the quota can be applied although it is answered with that error.
    private static bool IsRefusal(EtcdException problem) => !problem.Is(EtcdErrors.NoSpace)
        && problem.Code is StatusCode.PermissionDenied or StatusCode.Unauthenticated or StatusCode.InvalidArgument
            or StatusCode.NotFound or StatusCode.ResourceExhausted;
}
