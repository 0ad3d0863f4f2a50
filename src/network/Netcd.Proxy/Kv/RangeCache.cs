using Google.Protobuf;
using Netcd.Proto.EtcdServer;

namespace Netcd.Proxy.Kv;

/// <summary>
/// Caches responses to range requests, for serializable reads. A response is removed when a write through this proxy
/// changes one of its keys, or when more recently used responses need the space. The proxy does not learn of other
/// changes: writes that bypass it, the end of a lease, <c>auth enable</c> or a restore. So, unlike etcd's proxy
/// (server/proxy/grpcproxy/cache/store.go), it uses what it knows only for <see cref="ProxyLimits.CacheAgeMax"/>.
/// Thread safe.
/// </summary>
/// <remarks>
/// A response that a write has overtaken is not cached. Written keys are cut to a length that no cached key reaches.
/// </remarks>
internal sealed class RangeCache(TimeProvider clock)
{
    private readonly Lock _lock = new();

    // The lock guards all fields below. The most recently used entry comes first.
    private readonly LinkedList<Entry> _entries = [];
    private readonly Dictionary<ByteString, LinkedListNode<Entry>> _byRequest = [];

    // Entries at the current revision by their keys, to find those that a write changes. There are few ranges, but
    // maybe many keys.
    private readonly Dictionary<ByteString, HashSet<ByteString>> _points = [];
    private readonly Dictionary<KeyInterval, HashSet<ByteString>> _ranges = [];

    // The last writes. A response that was read before one of them, but arrives after it, is not cached.
    private readonly KeyInterval[] _writes = new KeyInterval[ProxyLimits.CacheWritesRemembered];
    private long _writeCount;
    private long _bytes;
    private long _compactedRevision = -1;
    private long _compactedAt;

    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _entries.Count;
            }
        }
    }

    /// <summary>
    /// The number of writes so far. Read it before a request is sent to a member, and pass it to <see cref="Add"/>.
    /// </summary>
    public long Time
    {
        get
        {
            lock (_lock)
            {
                return _writeCount;
            }
        }
    }

    public CacheVerdict Look(RangeRequest request, out byte[] answer)
    {
        answer = [];
        if (KeyOf(request) is not { } key)
        {
            return CacheVerdict.Miss;
        }

        lock (_lock)
        {
            if (request.Revision > 0 && request.Revision < CompactedRevision())
            {
                if (_byRequest.TryGetValue(key, out var old))
                {
                    Remove(old);
                }

                return CacheVerdict.Compacted;
            }

            if (!_byRequest.TryGetValue(key, out var found))
            {
                return CacheVerdict.Miss;
            }

            if (IsOld(found.Value.AddedAt))
            {
                Remove(found);
                return CacheVerdict.Miss;
            }

            _entries.Remove(found);
            _entries.AddFirst(found);
            answer = found.Value.Answer;
            return CacheVerdict.Hit;
        }
    }

    /// <summary>Replaces the response to a request. The old one is removed even if the new one is not cached.</summary>
    /// <param name="request">The request.</param>
    /// <param name="answer">The member's answer.</param>
    /// <param name="time">The value of <see cref="Time"/> before the request was sent.</param>
    public void Add(RangeRequest request, byte[] answer, long time)
    {
        if (KeyOf(request) is not { } key)
        {
            return;
        }

        var interval = new KeyInterval(request.Key, request.RangeEnd);
        lock (_lock)
        {
            if (_byRequest.TryGetValue(key, out var before))
            {
                Remove(before);
            }

            if (answer.Length > ProxyLimits.CacheAnswerBytesMax
                || (request.Revision == 0 ? WasWritten(interval, time) : request.Revision <= CompactedRevision()))
            {
                return;
            }

            var isPresent = request.Revision == 0;
            _byRequest[key] = _entries.AddFirst(new Entry(key, interval, isPresent, answer, clock.GetTimestamp()));
            _bytes += key.Length + answer.Length;
            if (isPresent)
            {
                Index(key, interval);
            }

            while (_entries.Count > ProxyLimits.CacheEntriesMax || _bytes > ProxyLimits.CacheBytesMax)
            {
                Remove(_entries.Last!); // Not null, because the sizes are not zero.
            }
        }
    }

    /// <summary>Removes the response to a request, because a member has given a newer one that is not cached.</summary>
    public void Forget(RangeRequest request)
    {
        if (Count == 0 || KeyOf(request) is not { } key)
        {
            return;
        }

        lock (_lock)
        {
            if (_byRequest.TryGetValue(key, out var before))
            {
                Remove(before);
            }
        }
    }

    /// <summary>Removes the responses for keys that were written or are about to be written.</summary>
    public void Invalidate(ByteString key, ByteString end)
    {
        var written = new KeyInterval(Shortened(key), Shortened(end));
        lock (_lock)
        {
            _writes[_writeCount++ % _writes.Length] = written;
            if (written.IsPoint)
            {
                RemoveAll(_points.GetValueOrDefault(written.Key));
            }
            else
            {
                foreach (var point in _points.Keys.Where(written.Contains).ToArray())
                {
                    RemoveAll(_points[point]);
                }
            }

            foreach (var range in _ranges.Keys.Where(range => range.Meets(written)).ToArray())
            {
                RemoveAll(_ranges[range]);
            }
        }
    }

    public void Compact(long revision)
    {
        lock (_lock)
        {
            _compactedRevision = Math.Max(CompactedRevision(), revision);
            _compactedAt = clock.GetTimestamp();
        }
    }

    /// <summary>Removes all responses. Those that members are still reading will not be cached either.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            _writeCount += _writes.Length + 1;
            while (_entries.First is { } first)
            {
                Remove(first);
            }
        }
    }

    // Cached keys are shorter than the result, so it compares with each of them as the whole key does.
    private static ByteString Shortened(ByteString key) => key.Length > ProxyLimits.CacheRequestBytesMax
        ? ByteString.CopyFrom(key.Span[..ProxyLimits.CacheRequestBytesMax])
        : key;

    // A linearizable response also serves serializable reads. Returns null if the request is too long for the cache.
    private static ByteString? KeyOf(RangeRequest request)
    {
        const int SerializableBytes = 2;
        if (request.CalculateSize() + (request.Serializable ? 0 : SerializableBytes) > ProxyLimits.CacheRequestBytesMax)
        {
            return null;
        }

        if (request.Serializable)
        {
            return request.ToByteString();
        }

        var stale = request.Clone();
        stale.Serializable = true;
        return stale.ToByteString();
    }

    private bool IsOld(long timestamp) => clock.GetElapsedTime(timestamp) >= ProxyLimits.CacheAgeMax;

    private long CompactedRevision() => IsOld(_compactedAt) ? -1 : _compactedRevision;

    private bool WasWritten(KeyInterval interval, long since)
    {
        if (_writeCount - since > _writes.Length)
        {
            // There were more writes than the cache remembers, so assume that one changed the keys.
            return true;
        }

        for (var i = since; i < _writeCount; i++)
        {
            if (_writes[i % _writes.Length].Meets(interval))
            {
                return true;
            }
        }

        return false;
    }

    private void Index(ByteString key, KeyInterval interval)
    {
        HashSet<ByteString>? requests;
        if (interval.IsPoint)
        {
            if (!_points.TryGetValue(interval.Key, out requests))
            {
                _points[interval.Key] = requests = [];
            }
        }
        else if (!_ranges.TryGetValue(interval, out requests))
        {
            _ranges[interval] = requests = [];
        }

        requests.Add(key);
    }

    private void RemoveAll(HashSet<ByteString>? requests)
    {
        foreach (var request in requests?.ToArray() ?? [])
        {
            Remove(_byRequest[request]);
        }
    }

    private void Remove(LinkedListNode<Entry> node)
    {
        var entry = node.Value;
        _entries.Remove(node);
        _byRequest.Remove(entry.Request);
        _bytes -= entry.Request.Length + entry.Answer.Length;
        if (!entry.IsPresent)
        {
            return;
        }

        if (entry.Interval.IsPoint)
        {
            Unindex(_points, entry.Interval.Key, entry.Request);
        }
        else
        {
            Unindex(_ranges, entry.Interval, entry.Request);
        }
    }

    private static void Unindex<TKey>(Dictionary<TKey, HashSet<ByteString>> index, TKey key, ByteString request)
        where TKey : notnull
    {
        if (index.TryGetValue(key, out var requests) && requests.Remove(request) && requests.Count == 0)
        {
            index.Remove(key);
        }
    }

    private sealed record Entry(ByteString Request, KeyInterval Interval, bool IsPresent, byte[] Answer, long AddedAt);
}
