using System.Text;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Checksums;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>
/// One bbolt read transaction, shared by the views of its state and closed with the last of them. Thread safe.
/// </summary>
internal sealed class BackendPages
{
    private readonly BboltReadTransaction _transaction;
    private readonly BboltBucket _keys;
    private int _references = 1;
    private long _sizeInUseBytes;

    public BackendPages(BboltDatabase database, Seal? seal)
    {
        Seal = seal;
        _transaction = database.BeginRead();
        _keys = Bucket(BucketId.Key);
        SizeBytes = _transaction.SizeBytes;
        _sizeInUseBytes = database.SizeInUseBytes;
        LiveBytes = database.LiveBytes;
        ReplacedBytes = _sizeInUseBytes - LiveBytes - database.HeldBytes;
    }

    /// <summary>The digests of this state; null until a store has opened the backend.</summary>
    public Seal? Seal { get; }

    public long SizeBytes { get; }

    /// <summary>Falls when the pages of earlier states are released.</summary>
    public long SizeInUseBytes
    {
        get => Volatile.Read(ref _sizeInUseBytes);
        set => Volatile.Write(ref _sizeInUseBytes, value);
    }

    /// <summary>Bytes in the pages that the commit of this state has replaced or deleted.</summary>
    public long ReplacedBytes { get; }

    public long LiveBytes { get; }

    public BboltReadTransaction Transaction => _transaction;

    public BackendPages AddReference()
    {
        Invariant.Check(Interlocked.Increment(ref _references) > 1);
        return this;
    }

    public void ReleaseReference()
    {
        var left = Interlocked.Decrement(ref _references);
        Invariant.Check(left >= 0);
        if (left == 0)
        {
            _transaction.Dispose();
        }
    }

    public BboltCursor KeyCursor() => _keys.Cursor();

    /// <inheritdoc cref="BboltBucket.TryLocate"/>
    public bool TryLocateKey(ReadOnlySpan<byte> key, out long offset, out int valueBytes) =>
        _keys.TryLocate(key, out offset, out valueBytes);

    public BboltBucket Bucket(BucketId bucket)
    {
        var name = Buckets.NameOf(bucket);
        return _transaction.TryGetBucket(name, out var found)
            ? found
            : throw new CorruptionException("backend", $"bucket {Encoding.ASCII.GetString(name)} is missing");
    }

    public byte[]? Get(BucketId bucket, ReadOnlySpan<byte> key) =>
        Bucket(bucket).TryGet(key, out var value) ? value.ToArray() : null;

    public void CopyTo(BucketId bucket, SortedDictionary<byte[], byte[]> records)
    {
        var cursor = Bucket(bucket).Cursor();
        for (var found = cursor.First(); found; found = cursor.Next())
        {
            records[cursor.Key.ToArray()] = cursor.Value.ToArray();
        }
    }

    public ReadOnlySpan<byte> Read(RecordLocation location) => _transaction.Slice(location.Position, location.Length);

    public void Prefetch(RecordLocation location) => _transaction.Prefetch(location.Position, location.Length);

    /// <summary>
    /// Returns the CRC-32C over the name and records of every bucket in order, without the keys of <c>meta</c> that may
    /// differ between members with equal content (upstream: schema.DefaultIgnores).
    /// </summary>
    public uint Hash()
    {
        var crc = 0u;
        foreach (var name in _transaction.BucketNames())
        {
            crc = Crc32C.Update(crc, name);
            var meta = name.AsSpan().SequenceEqual(Buckets.NameOf(BucketId.Meta));
            var cursor = _transaction.Bucket(name).Cursor();
            for (var found = cursor.First(); found; found = cursor.Next())
            {
                if (meta && IsIgnored(cursor.Key))
                {
                    continue;
                }

                crc = Crc32C.Update(crc, cursor.Key);
                crc = Crc32C.Update(crc, cursor.Value);
            }
        }

        return crc;
    }

    private static bool IsIgnored(ReadOnlySpan<byte> key) =>
        key.SequenceEqual(MetaBucket.ConsistentIndexKey)
        || key.SequenceEqual(MetaBucket.TermKey)
        || key.SequenceEqual(MetaBucket.StorageVersionKey)
        || key.SequenceEqual(MetaBucket.RemainingChecksKey)
        || key.SequenceEqual(MetaBucket.OldestEtcdKey)
        || key.SequenceEqual(MetaBucket.OldestEtcdIndexKey);
}
