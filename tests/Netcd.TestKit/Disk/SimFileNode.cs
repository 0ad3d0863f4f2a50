using Netcd.Disk;

namespace Netcd.TestKit.Disk;

/// <summary>
/// A file with the content of the page cache, which programs see, the content of the medium, and the pending changes
/// between them in order. As in Linux, a clean block of the cache can differ from the medium until it is evicted.
/// </summary>
internal sealed class SimFileNode : SimNode
{
    internal const int BlockBytes = 4096;

    private const int SectorBytes = 512;

    private static readonly byte[] Zeros = new byte[SectorBytes];

    private readonly SparseBytes _synced;
    private readonly List<PendingChange> _pending = [];

    // The blocks that may differ from the medium, although no change to them is pending.
    private readonly SortedSet<long> _stale = [];

    // The blocks that the medium cannot read. The cache still has those that are also stale.
    private readonly SortedSet<long> _unreadable = [];
    private readonly Dictionary<DiskLock, SimDiskFile> _locks = [];
    private readonly HashSet<SimDiskFile> _sharers = [];

    internal SimFileNode()
        : this(new SparseBytes())
    {
    }

    private SimFileNode(SparseBytes synced)
    {
        _synced = synced;
        Content = synced.Clone();
    }

    internal SparseBytes Content { get; }

    internal HashSet<SimDiskFile> Openers { get; } = [];

    internal SparseBytes Synced => _synced;

    internal void Write(long offset, ReadOnlySpan<byte> data)
    {
        if (data.IsEmpty)
        {
            return;
        }

        if (offset + data.Length > Content.Length)
        {
            _pending.Add(PendingChange.NewLength(offset + data.Length));
        }

        _pending.Add(PendingChange.Write(offset, data));
        Content.Write(offset, data);

        // Linux writes whole blocks, and a device replaces a bad sector when it is written.
        foreach (var block in Among(_stale, offset, data.Length))
        {
            var whole = new byte[BlockBytes];
            _pending.Add(PendingChange.Write(block * BlockBytes, whole.AsSpan(0, Content.Read(block * BlockBytes, whole))));
            _stale.Remove(block);
        }

        _unreadable.ExceptWith(Among(_unreadable, offset, data.Length));
    }

    internal void SetLength(long length)
    {
        _pending.Add(PendingChange.NewLength(length));
        Content.SetLength(length);
        _stale.RemoveWhere(block => block * BlockBytes >= length);
        _unreadable.RemoveWhere(block => block * BlockBytes >= length);
    }

    internal void Sync()
    {
        Apply(_synced, CutChoice.Everything, lengths: int.MaxValue);
        _pending.Clear();
    }

    /// <summary>
    /// Simulates a failed sync. As in Linux, all dirty blocks become clean and stay in the cache, whether or not they
    /// have reached the medium. No later sync writes them. The journal keeps the length.
    /// </summary>
    internal void FailSync(CutChoice written)
    {
        Apply(_synced, written, lengths: int.MaxValue);
        _pending.Where(static change => !change.IsLength).ToList().ForEach(change => MakeStale(change.Offset, change.Length));
        _pending.Clear();
    }

    /// <summary>Changes the medium beneath the cache.</summary>
    internal void Damage(long offset, ReadOnlySpan<byte> bytes)
    {
        // The next write of a dirty block replaces all of it.
        for (var at = 0; at < bytes.Length; at++)
        {
            if (!IsDirty((offset + at) / BlockBytes))
            {
                _synced.Write(offset + at, bytes.Slice(at, 1), _synced.Length);
                MakeStale(offset + at, 1);
            }
        }
    }

    /// <summary>Makes a block of the medium unreadable, beneath the cache.</summary>
    internal void Break(long offset, bool isCached)
    {
        // The next write of a dirty block replaces the bad sector.
        if (!IsDirty(offset / BlockBytes))
        {
            _unreadable.Add(offset / BlockBytes);
            MakeStale(offset, 1);
            Evict(offset, isCached ? 0 : 1, CutChoice.Everything);
        }
    }

    internal void Mend() => _unreadable.Clear();

    /// <summary>Drops clean blocks from the cache, so that reads show the medium.</summary>
    internal void Evict(long offset, long length, CutChoice choice)
    {
        foreach (var block in Among(_stale, offset, length).Where(block => !IsDirty(block) && choice.Keep()))
        {
            var whole = new byte[BlockBytes];
            _synced.Read(block * BlockBytes, whole);
            Content.Write(block * BlockBytes, whole, Content.Length);
            _stale.Remove(block);
        }
    }

    /// <summary>Reads past the cache. Linux writes dirty blocks first, so those read as in the cache.</summary>
    internal int ReadMedium(long offset, Span<byte> buffer)
    {
        var read = Content.Read(offset, buffer);
        foreach (var block in Among(_stale, offset, read).Where(block => !IsDirty(block)))
        {
            var (start, end) = (Math.Max(offset, block * BlockBytes), Math.Min(offset + read, (block + 1) * BlockBytes));
            var part = buffer[(int)(start - offset)..(int)(end - offset)];
            part[_synced.Read(start, part)..].Clear();
        }

        return read;
    }

    /// <summary>Whether a read of these bytes succeeds, through the cache or past it.</summary>
    internal bool CanRead(long offset, long length, bool usesCache = true) => _unreadable.Count == 0
        || (Among(_unreadable, offset, length) is var bad && (usesCache ? _stale.IsSupersetOf(bad) : bad.Count == 0));

    internal bool IsLocked => _locks.Count + _sharers.Count > 0;

    internal bool TryLock(DiskLock kind, SimDiskFile holder)
    {
        if (kind == DiskLock.SharedFlock)
        {
            if (_locks.ContainsKey(DiskLock.Flock))
            {
                return false;
            }

            _sharers.Add(holder);
            return true;
        }

        if (_locks.TryGetValue(kind, out var present))
        {
            return ReferenceEquals(present, holder);
        }

        if (kind == DiskLock.Flock && _sharers.Any(sharer => !ReferenceEquals(sharer, holder)))
        {
            return false;
        }

        _locks[kind] = holder;
        return true;
    }

    internal void UnlockAll()
    {
        _locks.Clear();
        _sharers.Clear();
        Openers.Clear();
    }

    internal void Unlock(DiskLock kind, SimDiskFile holder)
    {
        if (kind == DiskLock.SharedFlock)
        {
            _sharers.Remove(holder);
        }
        else if (_locks.TryGetValue(kind, out var present) && ReferenceEquals(present, holder))
        {
            _locks.Remove(kind);
        }
    }

    protected override SimNode MakeSurvivor(CutChoice choice, Dictionary<SimNode, SimNode> survivors)
    {
        if (choice == CutChoice.Everything)
        {
            return new SimFileNode(Content.Clone());
        }

        var synced = _synced.Clone();
        Apply(synced, choice, choice.Prefix(_pending.Count(static change => change.IsLength)));
        var survivor = new SimFileNode(synced);
        survivor._unreadable.UnionWith(_unreadable);
        return survivor;
    }

    private static List<long> Among(SortedSet<long> blocks, long offset, long length) => blocks.Count == 0 || length <= 0
        ? []
        : [.. blocks.GetViewBetween(offset / BlockBytes, (offset + length - 1) / BlockBytes)];

    private void MakeStale(long offset, int length)
    {
        for (var block = offset / BlockBytes; block * BlockBytes < Math.Min(offset + length, Content.Length); block++)
        {
            _stale.Add(block);
        }
    }

    private bool IsDirty(long block) => _pending.Exists(change =>
        change.Offset < (block + 1) * BlockBytes && (change.IsLength || change.Offset + change.Length > block * BlockBytes));

    // Changes of the length are metadata and survive in order. Each sector of each write survives independently, and
    // later ones overwrite earlier ones. Any version of a sector since the last sync can therefore remain.
    private void Apply(SparseBytes target, CutChoice choice, int lengths)
    {
        foreach (var change in _pending)
        {
            if (change.IsLength)
            {
                if (lengths-- > 0)
                {
                    target.SetLength(change.Offset);
                }

                continue;
            }

            if (choice == CutChoice.Everything && change.Data is not null)
            {
                target.Write(change.Offset, change.Data, target.Length);
                continue;
            }

            for (var done = 0; done < change.Length;)
            {
                var offset = change.Offset + done;
                var count = (int)Math.Min(change.Length - done, SectorBytes - (offset % SectorBytes));
                if (choice.Keep())
                {
                    var data = change.Data is null ? Zeros.AsSpan(0, count) : change.Data.AsSpan(done, count);
                    target.Write(offset, data, target.Length);
                }

                done += count;
            }
        }
    }
}
