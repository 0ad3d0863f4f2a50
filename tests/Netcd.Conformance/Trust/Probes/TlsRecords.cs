using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Conformance.Trust.Probes;

/// <summary>
/// The records of TLS 1.3 with TLS_AES_128_GCM_SHA256 (RFC 8446). An alert or the end of the connection is an
/// <see cref="IOException"/>.
/// </summary>
internal sealed class TlsRecords(Stream stream)
{
    public const byte Handshake = 22;
    public const byte Data = 23;

    private const byte ChangeCipherSpec = 20;
    private const byte Alert = 21;
    private const int TagBytes = 16;
    private const int ContentBytesMax = 16384;

    private readonly List<byte> _output = [];
    private Direction? _reading;
    private Direction? _writing;

    /// <summary>HKDF-Expand-Label.</summary>
    public static byte[] Expand(byte[] secret, string label, byte[] context, int length = 32) => HKDF.Expand(
        HashAlgorithmName.SHA256, secret, length,
        [0, (byte)length, (byte)(label.Length + 6), .. Encoding.ASCII.GetBytes($"tls13 {label}"), (byte)context.Length,
            .. context]);

    public void ReadWith(byte[] secret) => _reading = new Direction(secret);

    public void WriteWith(byte[] secret) => _writing = new Direction(secret);

    public void Write(byte type, byte[] content)
    {
        foreach (var part in content.Chunk(ContentBytesMax))
        {
            var length = part.Length + (_writing is null ? 0 : 1 + TagBytes);
            byte[] header = [_writing is null ? type : Data, 3, 3, (byte)(length >> 8), (byte)length];
            _output.AddRange(header);
            _output.AddRange(_writing?.Seal(header, [.. part, type]) ?? part);
        }
    }

    /// <summary>Sends what was written, and then reads a record.</summary>
    public async Task<(byte Type, byte[] Content)> ReadAsync(CancellationToken token)
    {
        if (_output.Count > 0)
        {
            await stream.WriteAsync(_output.ToArray(), token);
            _output.Clear();
        }

        var header = new byte[5];
        await stream.ReadExactlyAsync(header, token);
        var (type, content) = (header[0], new byte[BinaryPrimitives.ReadUInt16BigEndian(header.AsSpan(3))]);
        await stream.ReadExactlyAsync(content, token);
        if (type == Data && _reading is not null)
        {
            var inner = _reading.Open(header, content).AsSpan().TrimEnd((byte)0);
            type = inner[^1];
            content = inner[..^1].ToArray();
        }

        return type switch
        {
            Alert => throw new IOException($"alert {content[1]}"),
            ChangeCipherSpec => await ReadAsync(token),
            _ => (type, content),
        };
    }

    private sealed class Direction(byte[] secret)
    {
        private readonly byte[] _key = Expand(secret, "key", [], 16);
        private readonly byte[] _vector = Expand(secret, "iv", [], 12);
        private ulong _count;

        public byte[] Seal(byte[] header, byte[] plain)
        {
            using var cipher = new AesGcm(_key, TagBytes);
            var result = new byte[plain.Length + TagBytes];
            cipher.Encrypt(NextNonce(), plain, result.AsSpan(..^TagBytes), result.AsSpan(^TagBytes), header);
            return result;
        }

        public byte[] Open(byte[] header, byte[] content)
        {
            using var cipher = new AesGcm(_key, TagBytes);
            var plain = new byte[content.Length - TagBytes];
            cipher.Decrypt(NextNonce(), content.AsSpan(..^TagBytes), content.AsSpan(^TagBytes), plain, header);
            return plain;
        }

        private byte[] NextNonce()
        {
            byte[] nonce = [.. _vector];
            var end = nonce.AsSpan(4);
            BinaryPrimitives.WriteUInt64BigEndian(end, BinaryPrimitives.ReadUInt64BigEndian(end) ^ _count++);
            return nonce;
        }
    }
}
