using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.Protobuf;
using Netcd.Base.TestBuilds;
using Netcd.Disk;
using Netcd.Disk.Background;

namespace Netcd.Store.Checkpoints;

/// <summary>
/// Writes a checkpoint file: a signature, then blocks. See docs/formats/index-checkpoint.md.
/// <code>
/// block  | CRC-32C 4, of the rest of this block, continued from the block before | length 4 | kind 1 | content |
/// </code>
/// </summary>
internal sealed class BlockWriter(IDiskFile file) : IDisposable
{
    public const int HeaderBytes = 9;

    private readonly PacedWriter _writer = new(file);
    private byte[] _buffer = Pool.Rent<byte>(2 * CheckpointBlockBytes);
    private int _length = HeaderBytes;

    /// <summary>The first bytes of the file. The last one is the format's version.</summary>
    public static ReadOnlySpan<byte> Signature => "netcd-index\x02"u8;

    public uint Checksum { get; private set; }

    public long FileBytes => _writer.Length;

    public bool IsFull => _length - HeaderBytes >= CheckpointBlockBytes;

    // Takes less than a millisecond to fill.
    private static int CheckpointBlockBytes => Knob.Of(128 << 10, least: 1);

    /// <summary>Returns a writer for so many more bytes of the block, to be passed to <see cref="Add"/>.</summary>
    public ProtoWriter Reserve(int bytes)
    {
        if (_buffer.Length - _length < bytes)
        {
            var larger = Pool.Rent<byte>(_length + bytes);
            _buffer.AsSpan(0, _length).CopyTo(larger);
            Pool.Return(_buffer);
            _buffer = larger;
        }

        return new ProtoWriter(_buffer.AsSpan(_length));
    }

    public void Add(in ProtoWriter written) => _length += written.Position;

    /// <summary>Writes the block, and begins the next.</summary>
    public void Flush(BlockKind kind)
    {
        if (FileBytes == 0)
        {
            _writer.Append(Signature);
        }

        var block = _buffer.AsSpan(0, _length);
        BinaryPrimitives.WriteInt32LittleEndian(block[4..], _length - HeaderBytes);
        block[8] = (byte)kind;
        Checksum = Crc32C.Update(Checksum, block[4..]);
        BinaryPrimitives.WriteUInt32LittleEndian(block, Checksum);
        _writer.Append(block);
        _length = HeaderBytes;
    }

    public void Dispose() => Pool.Return(_buffer);
}
