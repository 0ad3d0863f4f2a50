using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Store.Indexing;
using Netcd.Store.Opening;

namespace Netcd.Store.Checkpoints;

/// <summary>Builds an index from the blocks of <see cref="IndexEncoder"/>.</summary>
internal sealed class IndexDecoder(BlockReader blocks, ILeaseKeys leases, long revision)
{
    private readonly KeyIndex _index = new();
    private byte[] _key = new byte[256];
    private int _keyLength;

    /// <summary>Reads the blocks after the header.</summary>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    public KeyIndex Read()
    {
        _index.History.Tree.IsRestoring = true;
        for (var kind = BlockKind.Header; kind != BlockKind.End;)
        {
            var reader = new ProtoReader(blocks.Next(out kind));
            while (reader.HasMore)
            {
                ReadEntry(kind, ref reader);
            }
        }

        // The keys did not come in the order of their revisions.
        _index.History.Tree.Changes.Forget(revision);
        return _index;
    }

    private void ReadEntry(BlockKind kind, ref ProtoReader reader)
    {
        var history = _index.History;
        switch (kind)
        {
            case BlockKind.OldRevisions:
                var old = ReadState(ref reader);
                history.Old.Append(old, old.Main + (long)reader.ReadVarint());
                break;
            case BlockKind.Tombstones:
                var deleted = new Revision(revision - (long)reader.ReadVarint(), (long)reader.ReadVarint());
                var checksum = reader.ReadFixed32();
                history.Tombstones.Enqueue(deleted, ReadKey(ref reader), checksum);
                break;
            case BlockKind.History:
                var first = new Revision(revision - (long)reader.ReadVarint(), (long)reader.ReadVarint());
                history.Checksums.AddRun(first, WordsOf(reader.ReadBytes(WireType.Bytes)));
                break;
            case BlockKind.Keys:
                var state = ReadState(ref reader);
                AddKey(ReadKey(ref reader), state, new LeaseId((long)reader.ReadVarint()));
                break;
            default:
                throw blocks.Damage($"unexpected block type {(int)kind}");
        }
    }

    private uint[] WordsOf(ReadOnlySpan<byte> bytes)
    {
        var count = bytes.Length / sizeof(uint);
        var words = count > 0 ? new uint[count] : throw blocks.Damage("a run of checksums is empty");
        for (var i = 0; i < words.Length; i++)
        {
            words[i] = BinaryPrimitives.ReadUInt32LittleEndian(bytes[(i * sizeof(uint))..]);
        }

        return words;
    }

    private void AddKey(ReadOnlySpan<byte> key, in KeyState state, LeaseId lease)
    {
        var tree = _index.History.Tree;
        if (!tree.TryAppend(key, state))
        {
            if (tree.Seek(key, out _))
            {
                throw blocks.Damage("a key occurs twice");
            }

            tree.Insert(key, state);
        }

        if (!lease.IsNone)
        {
            leases.Set(key, lease);
        }
    }

    private KeyState ReadState(ref ProtoReader reader)
    {
        var (age, sub) = (reader.ReadVarint(), reader.ReadVarint());
        var (lifetime, version, older) = (reader.ReadVarint(), reader.ReadVarint(), reader.ReadVarint());
        if (age > (ulong)revision || sub > uint.MaxValue || older >= (ulong)_index.History.Old.Tail)
        {
            throw blocks.Damage("a number is out of range");
        }

        var main = revision - (long)age;
        var (created, checksum) = (main - (long)lifetime, reader.ReadFixed32());
        return new KeyState(main, created, (long)version, (long)older, (int)(sub >> 1), (sub & 1) != 0, checksum);
    }

    private ReadOnlySpan<byte> ReadKey(ref ProtoReader reader)
    {
        var shared = reader.ReadVarint();
        var suffix = reader.ReadBytes(WireType.Bytes);
        _keyLength = shared <= (ulong)_keyLength ? (int)shared + suffix.Length : throw blocks.Damage("a key is cut");
        if (_key.Length < _keyLength)
        {
            Array.Resize(ref _key, 2 * _keyLength);
        }

        suffix.CopyTo(_key.AsSpan((int)shared));
        return _key.AsSpan(0, _keyLength);
    }
}
