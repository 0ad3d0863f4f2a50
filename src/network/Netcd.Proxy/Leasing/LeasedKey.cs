using Google.Protobuf;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Proxy.Leasing;

/// <summary>
/// A key that this proxy owns, with its current value. Guarded by the lock of <see cref="LeasedKeys"/>.
/// </summary>
internal sealed class LeasedKey(RangeResponse answer)
{
    private readonly TaskCompletionSource _evicted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource? _written;
    private int _writers;

    /// <summary>The revision at which the proxy became the owner.</summary>
    public long Revision { get; } = answer.Header.Revision;

    /// <summary>The key's value, if the key exists, with the response header of its last change.</summary>
    public RangeResponse Answer { get; private set; } = answer;

    /// <summary>Completes when no write is in progress. Readers wait for it.</summary>
    public Task Written => _written?.Task ?? Task.CompletedTask;

    /// <summary>Completes when the proxy no longer answers for the key.</summary>
    public Task Evicted => _evicted.Task;

    public void Evict() => _evicted.TrySetResult();

    public void BeginWrite()
    {
        _writers++;
        _written ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    public void EndWrite()
    {
        if (--_writers == 0)
        {
            _written?.SetResult();
            _written = null;
        }
    }

    /// <summary>
    /// Applies a put. Returns false if the response of a later write came first. The version and the create revision
    /// depend on the order of the writes, so they are no longer known then.
    /// </summary>
    public bool TryPut(ByteString key, ByteString value, ResponseHeader header)
    {
        if (header.Revision <= Answer.Header.Revision)
        {
            // The value that was acquired includes all earlier writes.
            return header.Revision <= Revision;
        }

        var pair = Answer.Kvs is [var old]
            ? old.Clone()
            : new KeyValue { Key = key, CreateRevision = header.Revision };
        pair.Version++;
        pair.ModRevision = header.Revision;
        pair.Value = value;
        Answer = new RangeResponse { Header = header, Kvs = { pair }, Count = 1 };
        return true;
    }

    /// <summary>Applies a deletion, with the same result as <see cref="TryPut"/>.</summary>
    public bool TryDelete(ResponseHeader header)
    {
        if (header.Revision < Answer.Header.Revision)
        {
            return header.Revision <= Revision;
        }

        Answer = new RangeResponse { Header = header };
        return true;
    }

    /// <summary>Returns the response that a member would give.</summary>
    public RangeResponse AnswerTo(RangeRequest request)
    {
        var reply = new RangeResponse { Header = Answer.Header, Count = Answer.Kvs.Count };
        if (Answer.Kvs is [var pair] && !request.CountOnly && IsWanted(request, pair))
        {
            reply.Kvs.Add(pair.Clone());
            if (request.KeysOnly)
            {
                reply.Kvs[0].Value = ByteString.Empty;
            }
        }

        return reply;
    }

    private static bool IsWanted(RangeRequest request, KeyValue pair) =>
        pair.ModRevision >= request.MinModRevision && pair.CreateRevision >= request.MinCreateRevision
        && (request.MaxModRevision == 0 || pair.ModRevision <= request.MaxModRevision)
        && (request.MaxCreateRevision == 0 || pair.CreateRevision <= request.MaxCreateRevision);
}
