using Google.Protobuf;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Ctl.Commands.Mirror;

/// <summary>
/// Copies the keys with a prefix to another cluster as they were at one revision, then every later change. All changes
/// of one revision are written together (client/v3/mirror). A write whose outcome is unknown is repeated. Its first
/// copy may still arrive later, so each write fails if one of its keys has a newer value. A deleted key has no value
/// that could tell this: a late put can bring it back.
/// </summary>
internal sealed class KeyMirror(
    EtcdClient source, EtcdClient destination, EtcdBytes prefix, EtcdBytes destinationPrefix)
{
    private const int PageKeys = 1000;
    private const int AttemptsMax = 200;
    private const int ConflictsMax = 10;

    // Well below 1.5 MiB, the default limit of a server.
    private const int TransactionBytesMax = 512 * 1024;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    private readonly List<RequestOp> _operations = [];
    private int _bytes;
    private long _total;

    // The destination's revision in its last answer. All later writes have a higher one.
    private long _answered;
    private bool _mayCompare = true;

    /// <summary>Maximum number of operations in a transaction.</summary>
    public int OperationsMax { get; init; } = 128;

    /// <summary>Number of keys and changes copied so far.</summary>
    public long Total => Interlocked.Read(ref _total);

    /// <summary>Mirrors until it fails or is stopped.</summary>
    /// <param name="fromRevision">The revision from which on to copy changes; 0 to copy all keys first.</param>
    /// <param name="stop">Stops mirroring.</param>
    public async Task RunAsync(long fromRevision, CancellationToken stop)
    {
        var revision = fromRevision - 1;
        if (revision <= 0)
        {
            revision = await CopyAsync(stop);
        }

        await FollowAsync(revision + 1, stop);
    }

    private async Task<long> CopyAsync(CancellationToken stop)
    {
        var range = KeyRange.Prefix(prefix);
        var request = new RangeRequest { Key = range.Key.Bytes, RangeEnd = range.End.Bytes, Limit = PageKeys };
        while (true)
        {
            var page = await source.Kv.RangeAsync(request, stop);
            request.Revision = request.Revision == 0 ? page.Header.Revision : request.Revision;
            foreach (var pair in page.Kvs)
            {
                await AddAsync(Op.Put(Moved(pair.Key), pair.Value), stop);
            }

            if (!page.More)
            {
                await CommitAsync(stop);
                return request.Revision;
            }

            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        }
    }

    private async Task FollowAsync(long revision, CancellationToken stop)
    {
        var options = new WatchOptions { IsPrefix = true, StartRevision = revision };
        await foreach (var batch in source.Watch.WatchAsync(prefix, options, stop))
        {
            var last = 0L;
            foreach (var change in batch.Events)
            {
                // A transaction may change each key only once. Only the changes of a single revision guarantee that.
                if (last != 0 && change.Kv.ModRevision > last)
                {
                    await CommitAsync(stop);
                }

                last = change.Kv.ModRevision;
                var key = Moved(change.Kv.Key);
                var isPut = change.Type == Event.Types.EventType.Put;
                await AddAsync(isPut ? Op.Put(key, change.Kv.Value) : Op.Delete(key), stop);
            }

            await CommitAsync(stop);
        }
    }

    private async Task AddAsync(RequestOp operation, CancellationToken stop)
    {
        var bytes = operation.CalculateSize();
        if (_operations.Count == OperationsMax || (_operations.Count > 0 && _bytes + bytes > TransactionBytesMax))
        {
            await CommitAsync(stop);
        }

        _operations.Add(operation);
        _bytes += bytes;
    }

    private async Task CommitAsync(CancellationToken stop)
    {
        if (_operations.Count == 0)
        {
            return;
        }

        // A comparison fails because of an earlier copy, or another writer. This write is the newest in both cases.
        var conflicts = 0;
        while (!await TryWriteAsync(isGuarded: _mayCompare && conflicts < ConflictsMax, stop))
        {
            conflicts++;
        }

        Interlocked.Add(ref _total, _operations.Count);
        _operations.Clear();
        _bytes = 0;
    }

    private async Task<bool> TryWriteAsync(bool isGuarded, CancellationToken stop)
    {
        var request = new TxnRequest { Success = { _operations } };
        if (isGuarded)
        {
            request.Compare.AddRange(_operations.Select(IsUnchanged));
        }

        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var response = await destination.Kv.TxnAsync(request, stop);
                _answered = response.Header.Revision;
                return response.Succeeded;
            }
            catch (EtcdException problem) when (problem.Code == StatusCode.Unavailable && attempt < AttemptsMax)
            {
                await Task.Delay(RetryPause, stop);
            }
            catch (EtcdException problem) when (request.Compare.Count > 0
                && problem.Description is EtcdErrors.PermissionDenied or EtcdErrors.RequestTooLarge)
            {
                // Comparisons need the right to read, and some room. The write alone may still be allowed.
                _mayCompare = problem.Description != EtcdErrors.PermissionDenied;
                request.Compare.Clear();
            }
        }
    }

    private Compare IsUnchanged(RequestOp write) => new()
    {
        Key = write.RequestPut?.Key ?? write.RequestDeleteRange.Key,
        Target = Compare.Types.CompareTarget.Mod,
        Result = Compare.Types.CompareResult.Less,
        ModRevision = _answered + 1,
    };

    private EtcdBytes Moved(ByteString key) =>
        EtcdBytes.FromMemory((byte[])[.. destinationPrefix.Bytes.Span, .. key.Span[prefix.Length..]]);
}
