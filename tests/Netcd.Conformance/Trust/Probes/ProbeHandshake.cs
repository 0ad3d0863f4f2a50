using System.Security.Cryptography;
using System.Text;
using Netcd.Conformance.Trust.Certificates;

namespace Netcd.Conformance.Trust.Probes;

/// <summary>
/// Either side of a TLS 1.3 handshake with certificates in both directions. Unlike a TLS library, it sends any bytes as
/// its chain, and has no opinion on the chain that it gets. It keeps nothing secret: its key for the exchange is the
/// number 1, so it sends the curve's base point, and the shared secret is the other side's public key.
/// </summary>
/// <param name="stream">The connection.</param>
/// <param name="chain">The certificates to send.</param>
/// <param name="key">The key to sign with.</param>
/// <param name="otherKey">The key with which the other side should sign.</param>
internal sealed class ProbeHandshake(Stream stream, IEnumerable<byte[]> chain, PoolKey key, PoolKey otherKey)
{
    private const byte ClientHello = 1;
    private const byte ServerHello = 2;
    private const byte EncryptedExtensions = 8;
    private const byte Certificate = 11;
    private const byte CertificateRequest = 13;
    private const byte CertificateVerify = 15;
    private const byte Finished = 20;

    private const byte Groups = 10;
    private const byte SignatureAlgorithms = 13;
    private const byte Protocols = 16;
    private const byte Versions = 43;
    private const byte KeyShare = 51;

    private static readonly byte[] X25519 = [0, 29];
    private static readonly byte[] X25519Share = [.. X25519, 0, 32, 9, .. new byte[31]];
    private static readonly Dictionary<int, byte[]> BasePoints = new()
    {
        [23] = BasePointOf(ECCurve.NamedCurves.nistP256),
        [24] = BasePointOf(ECCurve.NamedCurves.nistP384),
        [25] = BasePointOf(ECCurve.NamedCurves.nistP521),
    };

    private static readonly byte[] Suite = [0x13, 1];
    private static readonly byte[] Schemes = Extension(SignatureAlgorithms, Sized(2, [4, 3, 5, 3, 6, 3, 8, 4, 8, 7]));

    private readonly TlsRecords _records = new(stream);
    private readonly List<byte> _transcript = [];
    private byte[] _input = [];
    private byte[] _secret = Extract(new byte[32], new byte[32]);

    /// <summary>Fingerprints of the certificates that the other side sent.</summary>
    public string Received { get; private set; } = "nothing";

    private byte[] TranscriptHash => SHA256.HashData([.. _transcript]);

    /// <summary>Connects as a client, sends the request, and returns the start of the answer.</summary>
    public async Task<string> AskAsync(string request, CancellationToken token)
    {
        Send(ClientHello,
        [
            3, 3, .. RandomNumberGenerator.GetBytes(32), 0, .. Sized(2, Suite), 1, 0,
            .. Sized(2,
            [
                .. Extension(Versions, [2, 3, 4]), .. Extension(Groups, Sized(2, X25519)), .. Schemes,
                .. Extension(KeyShare, Sized(2, X25519Share)),
            ]),
        ]);
        var (client, server) = NextSecrets(ShareIn(await ReceiveAsync(ServerHello, token)).Secret, "hs");
        _records.ReadWith(server);
        _records.WriteWith(client);
        await ReceiveAsync(EncryptedExtensions, token);
        await ReceiveAsync(CertificateRequest, token);
        await ReceiveIdentityAsync("server", token);
        var (clientData, serverData) = NextSecrets(new byte[32], "ap");
        SendIdentity("client", client);
        _records.ReadWith(serverData);
        _records.WriteWith(clientData);
        _records.Write(TlsRecords.Data, Encoding.ASCII.GetBytes(request));
        return await FirstLineAsync(token);
    }

    /// <summary>Accepts a client of HTTP/2, and returns the start of what it sends.</summary>
    public async Task<string> ServeAsync(CancellationToken token)
    {
        var hello = await ReceiveAsync(ClientHello, token);
        var session = hello[34..(35 + hello[34])];
        var (share, shared) = ShareIn(hello);
        Send(ServerHello,
        [
            3, 3, .. RandomNumberGenerator.GetBytes(32), .. session, .. Suite, 0,
            .. Sized(2, [.. Extension(Versions, [3, 4]), .. Extension(KeyShare, share)]),
        ]);
        var (client, server) = NextSecrets(shared, "hs");
        _records.ReadWith(client);
        _records.WriteWith(server);
        Send(EncryptedExtensions, Sized(2, Extension(Protocols, Sized(2, Sized(1, "h2"u8.ToArray())))));
        Send(CertificateRequest, [0, .. Sized(2, Schemes)]);
        SendIdentity("server", server);
        var (clientData, _) = NextSecrets(new byte[32], "ap");
        await ReceiveIdentityAsync("client", token);
        _records.ReadWith(clientData);
        return await FirstLineAsync(token);
    }

    private static byte[] Sized(int lengthBytes, byte[] content) =>
        [.. Enumerable.Range(1, lengthBytes).Select(i => (byte)(content.Length >> (8 * (lengthBytes - i)))), .. content];

    private static int LengthAt(byte[] bytes, int start) => (bytes[start] << 16) | (bytes[start + 1] << 8) | bytes[start + 2];

    private static byte[] Extension(byte type, byte[] content) => [0, type, .. Sized(2, content)];

    private static byte[] Extract(byte[] salt, byte[] material) => HKDF.Extract(HashAlgorithmName.SHA256, material, salt);

    private static byte[] BasePointOf(ECCurve curve)
    {
        using var any = ECDsa.Create(curve);
        var point = any.ExportExplicitParameters(includePrivateParameters: false).Curve.G;
        return [4, .. point.X ?? [], .. point.Y ?? []];
    }

    private static (byte[] OwnShare, byte[] Secret) ShareIn(byte[] hello)
    {
        // After the random bytes and the session come the suites, and in a client's hello the methods of compression.
        var at = 35 + hello[34];
        var isServers = hello.AsSpan(at).StartsWith(Suite);
        int Next(int lengthAt) => lengthAt + 2 + (hello[lengthAt] << 8) + hello[lengthAt + 1];
        at = isServers ? at + 5 : Next(at) + 4;
        while (hello[at] != 0 || hello[at + 1] != KeyShare)
        {
            at = Next(at + 2);
        }

        var end = Next(at + 2);
        for (at += isServers ? 4 : 6; at < end; at = Next(at + 2))
        {
            if (hello.AsSpan(at).StartsWith(X25519))
            {
                return (X25519Share, hello[(at + 4)..(at + 36)]);
            }

            if (hello[at] == 0 && BasePoints.TryGetValue(hello[at + 1], out var point))
            {
                return ([0, hello[at + 1], .. Sized(2, point)], hello[(at + 5)..(at + 5 + (point.Length / 2))]);
            }
        }

        throw new InvalidOperationException("the hello has no key for X25519 or a curve of NIST");
    }

    private (byte[] Client, byte[] Server) NextSecrets(byte[] material, string stage)
    {
        _secret = Extract(TlsRecords.Expand(_secret, "derived", SHA256.HashData([])), material);
        return (TlsRecords.Expand(_secret, $"c {stage} traffic", TranscriptHash),
            TlsRecords.Expand(_secret, $"s {stage} traffic", TranscriptHash));
    }

    private byte[] ToSign(string side) =>
        [.. Encoding.ASCII.GetBytes($"{new string(' ', 64)}TLS 1.3, {side} CertificateVerify\0"), .. TranscriptHash];

    private void Send(byte type, byte[] body)
    {
        byte[] message = [type, .. Sized(3, body)];
        _transcript.AddRange(message);
        _records.Write(TlsRecords.Handshake, message);
    }

    private void SendIdentity(string side, byte[] secret)
    {
        Send(Certificate, [0, .. Sized(3, [.. chain.SelectMany<byte[], byte>(one => [.. Sized(3, one), 0, 0])])]);
        Send(CertificateVerify, [(byte)(key.TlsScheme >> 8), (byte)key.TlsScheme, .. Sized(2, key.Sign(ToSign(side)))]);
        Send(Finished, HMACSHA256.HashData(TlsRecords.Expand(secret, "finished", []), TranscriptHash));
    }

    private async Task<byte[]> ReceiveAsync(byte type, CancellationToken token)
    {
        while (_input.Length < 4 || _input.Length < 4 + LengthAt(_input, 1))
        {
            _input = [.. _input, .. (await _records.ReadAsync(token)).Content];
        }

        var message = _input[..(4 + LengthAt(_input, 1))];
        _input = _input[message.Length..];
        _transcript.AddRange(message);
        return message[0] == type
            ? message[4..]
            : throw new InvalidOperationException($"got message {message[0]} instead of {type}");
    }

    private async Task ReceiveIdentityAsync(string side, CancellationToken token)
    {
        var list = await ReceiveAsync(Certificate, token);
        var prints = new List<string>();
        for (var at = 4; at < list.Length; at += 2 + (list[at] << 8) + list[at + 1])
        {
            prints.Add(Convert.ToHexStringLower(SHA256.HashData(list.AsSpan(at + 3, LengthAt(list, at))), 0, 3));
            at += 3 + LengthAt(list, at);
        }

        if (prints.Count > 0)
        {
            var signed = ToSign(side);
            var isSigned = otherKey.Verify(signed, (await ReceiveAsync(CertificateVerify, token))[4..]);
            Received = string.Join(' ', prints) + (isSigned ? "" : " with a wrong signature");
        }

        await ReceiveAsync(Finished, token);
    }

    // Passes over session tickets.
    private async Task<string> FirstLineAsync(CancellationToken token)
    {
        while (true)
        {
            if (await _records.ReadAsync(token) is (TlsRecords.Data, { Length: > 0 } content))
            {
                return Encoding.ASCII.GetString(content).Split('\r')[0];
            }
        }
    }
}
