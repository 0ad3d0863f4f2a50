using System.Security.Cryptography;

namespace Netcd.Backup.Age;

/// <summary>Encrypts in the age format. Disposing writes the last chunk, and leaves the target open.</summary>
public sealed class AgeWriter : ForwardStream
{
    private readonly Stream _target;
    private readonly AgeCipher _cipher;
    private readonly byte[] _plain = new byte[AgeCipher.ChunkBytes];
    private readonly byte[] _encrypted = new byte[AgeCipher.ChunkBytes + AgeCipher.TagBytes];
    private int _held;
    private long _chunk;
    private bool _isComplete;

    public AgeWriter(Stream target, IReadOnlyList<AgeRecipient> recipients)
    {
        var fileKey = RandomNumberGenerator.GetBytes(AgeCipher.FileKeyBytes);
        var salt = RandomNumberGenerator.GetBytes(AgeCipher.SaltBytes);
        target.Write([.. AgeHeader.Write(fileKey, recipients), .. salt]);
        _target = target;
        _cipher = AgeCipher.ForPayload(fileKey, salt);
    }

    public override bool CanWrite => true;

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            // A full chunk waits for more data, because it may be the last.
            if (_held == _plain.Length)
            {
                WriteChunk(isLast: false);
            }

            var count = Math.Min(buffer.Length, _plain.Length - _held);
            buffer[..count].CopyTo(_plain.AsSpan(_held));
            _held += count;
            buffer = buffer[count..];
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (!_isComplete)
        {
            _isComplete = true;
            WriteChunk(isLast: true);
            _cipher.Dispose();
        }

        base.Dispose(disposing);
    }

    private void WriteChunk(bool isLast)
    {
        _cipher.Seal(_chunk++, isLast, _plain.AsSpan(0, _held), _encrypted);
        _target.Write(_encrypted, 0, _held + AgeCipher.TagBytes);
        _held = 0;
    }
}
