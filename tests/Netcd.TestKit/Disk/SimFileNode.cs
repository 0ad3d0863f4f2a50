using Netcd.Disk;

namespace Netcd.TestKit.Disk;

/// <summary>
/// A file with the content that programs see, the synced content, and the pending changes between them in order.
/// </summary>
internal sealed class SimFileNode : SimNode
{
    private const int SectorBytes = 512;

    private static readonly byte[] Zeros = new byte[SectorBytes];

    private readonly SparseBytes _synced;
    private readonly List<PendingChange> _pending = [];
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
    }

    internal void SetLength(long length)
    {
        _pending.Add(PendingChange.NewLength(length));
        Content.SetLength(length);
    }

    internal void Sync()
    {
        Apply(_synced, CutChoice.Everything);
        _pending.Clear();
    }

    /// <summary>
    /// Simulates a failed sync. As in Linux, the dirty pages become clean without reaching the disk, so that no later
    /// sync writes them.
    /// </summary>
    internal void LoseUnsynced() => _pending.Clear();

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
        var synced = _synced.Clone();
        Apply(synced, choice);
        return new SimFileNode(synced);
    }

    // Changes of the length are metadata and survive in order. Each sector of each write survives independently, and
    // later ones overwrite earlier ones. Any version of a sector since the last sync can therefore remain.
    private void Apply(SparseBytes target, CutChoice choice)
    {
        var lengths = choice.Prefix(_pending.Count(change => change.IsLength));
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
