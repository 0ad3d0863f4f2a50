namespace Netcd.Backup.Age;

/// <summary>Decrypts the age format. It returns only authenticated bytes, and leaves the source open.</summary>
public sealed class AgeReader : ForwardStream
{
    private const int FullBytes = AgeCipher.ChunkBytes + AgeCipher.TagBytes;

    private readonly Stream _source;
    private readonly AgeCipher _cipher;

    // One byte of the next chunk shows that this one is not the last.
    private readonly byte[] _encrypted = new byte[FullBytes + 1];
    private readonly byte[] _plain = new byte[AgeCipher.ChunkBytes];
    private Memory<byte> _ready;
    private long _chunk;
    private bool _isComplete;

    private AgeReader(Stream source, AgeCipher cipher)
    {
        _source = source;
        _cipher = cipher;
    }

    public override bool CanRead => true;

    /// <exception cref="AgeException">No identity fits, or the file is damaged. Reading throws it too.</exception>
    public static AgeReader Open(Stream source, IReadOnlyList<AgeIdentity> identities)
    {
        var fileKey = AgeHeader.Read(source, identities);
        var salt = new byte[AgeCipher.SaltBytes];
        return source.ReadAtLeast(salt, salt.Length, throwOnEndOfStream: false) == salt.Length
            ? new AgeReader(source, AgeCipher.ForPayload(fileKey, salt))
            : throw new AgeException("is truncated");
    }

    public override int Read(Span<byte> buffer)
    {
        if (_ready.IsEmpty && !_isComplete)
        {
            ReadChunk();
        }

        var count = Math.Min(buffer.Length, _ready.Length);
        _ready.Span[..count].CopyTo(buffer);
        _ready = _ready[count..];
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        _cipher.Dispose();
        base.Dispose(disposing);
    }

    private void ReadChunk()
    {
        _encrypted[0] = _encrypted[^1];
        var room = _encrypted.AsSpan(_chunk == 0 ? 0 : 1);
        var length = _encrypted.Length - room.Length
            + _source.ReadAtLeast(room, room.Length, throwOnEndOfStream: false);
        var isLast = length <= FullBytes;
        length = Math.Min(length, FullBytes);

        // Only an empty file has an empty chunk.
        if (length < AgeCipher.TagBytes + (_chunk == 0 ? 0 : 1)
            || !_cipher.TryOpen(_chunk, isLast, _encrypted.AsSpan(0, length), _plain))
        {
            throw new AgeException($"{(isLast ? "is truncated or " : "")}was changed: it cannot be decrypted");
        }

        _chunk++;
        _isComplete = isLast;
        _ready = _plain.AsMemory(0, length - AgeCipher.TagBytes);
    }
}
