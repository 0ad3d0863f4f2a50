using Google.Protobuf;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Kv;

namespace Netcd.Proxy.Leasing;

/// <summary>The keys that this proxy owns. Source: client/v3/leasing/cache.go. Thread safe.</summary>
/// <remarks>
/// It answers linearizable reads from memory only under an owner key that it has just created. Readers wait for writes.
/// A write of unknown outcome or order gives the key up, and a failed acquisition ends the session, unless a member
/// refused it in known words. Writes need no session. The session ends within seconds when the members refuse the
/// proxy's reads.
/// </remarks>
internal sealed class LeasedKeys(TimeProvider time)
{
    // After another client has requested a key, the proxy does not acquire it again for this time.
    private static readonly TimeSpan Backoff = TimeSpan.FromSeconds(2);

    // The same after a failed acquisition, which ends the session and may well fail again.
    private static readonly TimeSpan FailureBackoff = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();

    // The lock guards all fields below.
    private readonly Dictionary<ByteString, LeasedKey> _keys = [];
    private readonly Dictionary<ByteString, (long Since, TimeSpan Length)> _revoked = [];

    // Keys that are being acquired or given up, with the number of such changes.
    private readonly Dictionary<ByteString, int> _changing = [];
    private readonly HashSet<WriteHold> _holds = [];

    /// <summary>Returns the revision at which the proxy acquired a key; 0 if it does not own the key.</summary>
    public long RevisionOf(ByteString key)
    {
        lock (_lock)
        {
            return _keys.TryGetValue(key, out var owned) ? owned.Revision : 0;
        }
    }

    public bool MayAcquire(ByteString key)
    {
        lock (_lock)
        {
            if (_keys.Count + _changing.Count >= ProxyLimits.LeasedKeysMax || _changing.ContainsKey(key))
            {
                return false;
            }

            if (_revoked.Count >= ProxyLimits.LeasedKeysMax)
            {
                foreach (var (old, (since, length)) in _revoked.ToArray())
                {
                    if (time.GetElapsedTime(since) > length)
                    {
                        _revoked.Remove(old);
                    }
                }
            }

            return !_revoked.TryGetValue(key, out var pause) || time.GetElapsedTime(pause.Since) > pause.Length;
        }
    }

    /// <summary>
    /// Returns the response for a key that the proxy owns, after waiting for writes in progress. Returns null for other
    /// keys.
    /// </summary>
    public async ValueTask<RangeResponse?> ReadAsync(RangeRequest request, CancellationToken cancellation)
    {
        while (true)
        {
            Task written;
            lock (_lock)
            {
                if (!_keys.TryGetValue(request.Key, out var owned))
                {
                    return null;
                }

                written = owned.Written;
                if (written.IsCompleted)
                {
                    return owned.AnswerTo(request);
                }
            }

            await written.WaitAsync(cancellation);
        }
    }

    /// <summary>Computes something from the owned keys, all in the same state.</summary>
    public T With<T>(Func<IReadOnlyDictionary<ByteString, LeasedKey>, T> compute)
    {
        lock (_lock)
        {
            return compute(_keys);
        }
    }

    /// <summary>
    /// Adds an acquired key, and returns a task that completes when it is evicted. Of two acquisitions of a key, only
    /// the later one is valid.
    /// </summary>
    public Task Add(ByteString key, RangeResponse answer)
    {
        lock (_lock)
        {
            var added = new LeasedKey(answer);
            if (_keys.TryGetValue(key, out var known) && known.Revision > added.Revision)
            {
                return Task.CompletedTask;
            }

            known?.Evict();
            _keys[key] = added;

            // A write that began before may yet find the key owned, and change it without asking anybody.
            foreach (var hold in _holds.Where(hold => hold.Covers(key)))
            {
                hold.Add(added);
            }

            return added.Evicted;
        }
    }

    /// <summary>Prevents the key from being acquired while the members record a change of its owner.</summary>
    public void BeginChange(ByteString key)
    {
        lock (_lock)
        {
            _changing[key] = _changing.GetValueOrDefault(key) + 1;
        }
    }

    public void EndChange(ByteString key)
    {
        lock (_lock)
        {
            if (--_changing[key] == 0)
            {
                _changing.Remove(key);
            }
        }
    }

    /// <summary>Makes readers of the written keys wait until the result is disposed.</summary>
    public WriteHold Hold(IReadOnlyList<KeyInterval> written)
    {
        var set = new KeyIntervalSet(written);
        lock (_lock)
        {
            var hold = new WriteHold(_lock, _holds, set);
            foreach (var key in set.KeysIn(_keys))
            {
                hold.Add(_keys[key]);
            }

            _holds.Add(hold);
            return hold;
        }
    }

    public void Put(PutRequest request, ResponseHeader header)
    {
        lock (_lock)
        {
            if (_keys.TryGetValue(request.Key, out var owned) && !owned.TryPut(request.Key, request.Value, header))
            {
                Remove(request.Key);
            }
        }
    }

    public void Delete(KeyInterval deleted, ResponseHeader header)
    {
        var set = new KeyIntervalSet([deleted]);
        lock (_lock)
        {
            foreach (var key in set.KeysIn(_keys))
            {
                if (!_keys[key].TryDelete(header))
                {
                    Remove(key);
                }
            }
        }
    }

    /// <summary>Removes a key, if it is still the one that was acquired at this revision.</summary>
    public void Evict(ByteString key, long acquired)
    {
        lock (_lock)
        {
            if (_keys.TryGetValue(key, out var owned) && owned.Revision == acquired)
            {
                Remove(key);
            }
        }
    }

    /// <summary>
    /// Removes all owned keys in the given intervals, because the outcome of a write to them is unknown.
    /// </summary>
    public IReadOnlyList<ByteString> Evict(IEnumerable<KeyInterval> written)
    {
        var set = new KeyIntervalSet(written);
        lock (_lock)
        {
            var evicted = set.KeysIn(_keys);
            foreach (var key in evicted)
            {
                Remove(key);
            }

            return evicted;
        }
    }

    /// <summary>Keeps a key from being acquired for a long time, because that has failed.</summary>
    public void Shun(ByteString key)
    {
        lock (_lock)
        {
            Pause(key, FailureBackoff);
        }
    }

    /// <summary>Removes all keys, because the session was lost.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            foreach (var owned in _keys.Values)
            {
                owned.Evict();
            }

            _keys.Clear();
        }
    }

    private void Remove(ByteString key)
    {
        _keys.Remove(key, out var owned);
        owned?.Evict();
        Pause(key, Backoff);
    }

    private void Pause(ByteString key, TimeSpan length)
    {
        if (_revoked.Count < ProxyLimits.LeasedKeysMax)
        {
            _revoked[key] = (time.GetTimestamp(), length);
        }
    }
}
