using Netcd.Base;
using Netcd.Store.Schema;

namespace Netcd.Store.Tests;

/// <summary>
/// Every change ever made to a store, kept forever. The writer adds a change before it makes it, so the model knows
/// every revision that another thread can see. Thread safe.
/// </summary>
internal sealed class HistoryModel
{
    public const int ValueBytesMax = 1_500_000;

    private const int ValueStarts = 100_000;

    private static readonly byte[] Noise = MakeNoise();

    private readonly Lock _lock = new();
    private readonly List<ModelChange> _changes = [];
    private readonly List<ModelChange>[] _byKey;
    private readonly List<(long Revision, long Compacted)> _entries = [(1, -1)];
    private long _compacted = -1;

    /// <param name="keys">All keys in ascending order. The last one only serves as the end of ranges.</param>
    public HistoryModel(byte[][] keys)
    {
        Keys = keys;
        _byKey = [.. keys.Select(_ => new List<ModelChange>())];
    }

    public byte[][] Keys { get; }

    public int KeyCount => Keys.Length - 1;

    /// <summary>The last compaction that the writer has asked for, or is about to ask for.</summary>
    public long Compacted
    {
        get => Volatile.Read(ref _compacted);
        set => Volatile.Write(ref _compacted, value);
    }

    public static ReadOnlySpan<byte> ValueOf(in ModelChange change) =>
        Noise.AsSpan((int)(((change.Main * 31) + change.Key) % ValueStarts), change.ValueBytes);

    public void Add(ModelChange change)
    {
        lock (_lock)
        {
            _changes.Add(change);
            _byKey[change.Key].Add(change);
        }
    }

    /// <summary>Notes the state after the next log entry, and returns the entry's index.</summary>
    public LogIndex EndEntry(long revision)
    {
        lock (_lock)
        {
            _entries.Add((revision, Compacted));
            return new LogIndex((ulong)_entries.Count - 1);
        }
    }

    public (long Revision, long Compacted) After(LogIndex entry)
    {
        lock (_lock)
        {
            return _entries[(int)entry.Value];
        }
    }

    /// <summary>The change at a position in revision order; null after the last one.</summary>
    public ModelChange? ChangeAt(int position)
    {
        lock (_lock)
        {
            return position < _changes.Count ? _changes[position] : null;
        }
    }

    /// <summary>The last change of a key up to a revision, which may be a deletion.</summary>
    public ModelChange? Last(int key, long revision)
    {
        lock (_lock)
        {
            var changes = _byKey[key];
            var index = changes.Count - 1;
            while (index >= 0 && changes[index].Main > revision)
            {
                index--;
            }

            return index < 0 ? null : changes[index];
        }
    }

    public ModelChange? Live(int key, long revision) => Last(key, revision) is { IsTombstone: false } put ? put : null;

    public List<ModelChange> Range(int from, int to, long revision)
    {
        List<ModelChange> live = [];
        for (var key = from; key < to; key++)
        {
            if (Live(key, revision) is { } put)
            {
                live.Add(put);
            }
        }

        return live;
    }

    /// <summary>The records up to a revision that a finished compaction leaves, in revision order.</summary>
    public List<ModelChange> Kept(long revision, long compacted)
    {
        lock (_lock)
        {
            return
            [
                .. _changes.TakeWhile(change => change.Main <= revision).Where(change =>
                    change.Main >= compacted || (!change.IsTombstone && Last(change.Key, compacted) == change)),
            ];
        }
    }

    /// <summary>HashKV as upstream defines it.</summary>
    public uint Hash(long revision, long compacted)
    {
        var live = Range(0, KeyCount, revision).ToHashSet();
        var crc = Crc32C.Update(0, "key"u8);
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        foreach (var change in Kept(revision, compacted))
        {
            if (change.Main > compacted || (!change.IsTombstone && (live.Count == 0 || live.Contains(change))))
            {
                crc = Crc32C.Update(crc, key[..RevisionKey.Write(key, change.Revision, change.IsTombstone)]);
                crc = Crc32C.Update(crc, Stored(change));
            }
        }

        return crc;
    }

    public void AssertRecord(in ModelChange expected, ReadOnlySpan<byte> stored, bool keysOnly = false)
    {
        var record = StoredKeyValue.Parse(stored);
        if (!record.Key.SequenceEqual(Keys[expected.Key])
            || (record.ModRevision, record.CreateRevision, record.Version)
                != (expected.Main, expected.Created, expected.Version)
            || !record.Value.SequenceEqual(keysOnly ? [] : ValueOf(expected)))
        {
            Assert.Fail(
                $"expected {expected}, found revision {record.ModRevision}, created {record.CreateRevision}, "
                + $"version {record.Version}, {record.Value.Length} bytes");
        }
    }

    private static byte[] MakeNoise()
    {
        var noise = new byte[ValueBytesMax + ValueStarts];
        new Prng(1).Fill(noise);
        return noise;
    }

    private byte[] Stored(in ModelChange change)
    {
        var key = Keys[change.Key];
        var numbers = change.IsTombstone ? default : new KeyVersion(change.Created, change.Main, change.Version);
        var stored = new byte[StoredKeyValue.SizeOf(key.Length, change.ValueBytes, numbers, default)];
        StoredKeyValue.Write(stored, key, ValueOf(change), numbers, default);
        return stored;
    }
}
