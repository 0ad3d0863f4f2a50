using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Disk;

namespace Netcd.Store.Checkpoints;

/// <summary>Reads what <see cref="BlockWriter"/> wrote. A block is returned only if its checksum is right.</summary>
internal sealed class BlockReader(IDiskFile file)
{
    private readonly long _fileBytes = file.Length;
    private byte[] _buffer = new byte[64];

    public uint Checksum { get; private set; }

    public long Offset { get; private set; }

    /// <summary>Returns the content of the next block, which is valid until the next call.</summary>
    /// <exception cref="CorruptionException">The file is damaged, cut, or of another version.</exception>
    public ReadOnlySpan<byte> Next(out BlockKind kind)
    {
        if (Offset == 0 && !Read(BlockWriter.Signature.Length).SequenceEqual(BlockWriter.Signature))
        {
            throw new CorruptionException(file.Path, "not a checkpoint of a version that this release reads");
        }

        var header = Read(BlockWriter.HeaderBytes);
        var stored = BinaryPrimitives.ReadUInt32LittleEndian(header);
        (kind, Checksum) = ((BlockKind)header[8], Crc32C.Update(Checksum, header[4..]));
        var content = Read(BinaryPrimitives.ReadInt32LittleEndian(header[4..]));
        Checksum = Crc32C.Update(Checksum, content);
        return Checksum == stored ? content : throw Damage("checksum error");
    }

    public CorruptionException Damage(string problem) => new($"{file.Path}: offset {Offset}", problem);

    private ReadOnlySpan<byte> Read(int length)
    {
        if (length < 0 || length > Math.Min(_fileBytes - Offset, Array.MaxLength / 2))
        {
            throw Damage("unexpected EOF");
        }

        _buffer = _buffer.Length < length ? GC.AllocateUninitializedArray<byte>(length + (length / 8)) : _buffer;
        var bytes = _buffer.AsSpan(0, length);
        Offset += file.Read(Offset, bytes) == length ? length : throw Damage("unexpected EOF");
        return bytes;
    }
}
