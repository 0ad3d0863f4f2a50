using System.Buffers;
using System.Security.Authentication;
using Netcd.Native.Tls;
using Netcd.TestKit;
using Netcd.Tls.Dialing;
using Netcd.Tls.Serving;

namespace Netcd.Tls.Tests.Support;

/// <summary>The files of a server and a client with one CA, and handshakes between them in memory.</summary>
internal sealed class TlsFolder : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public TlsFolder()
    {
        Write("ca", Root);
        Write("server", Leaf("server"));
        Write("client", Leaf("client"));
        Time.Advance(Party.Now - Time.GetUtcNow());
    }

    public Party Root { get; } = new("root", null, X509Parts.Ca);

    public ManualTime Time { get; } = new();

    public TlsLines Lines { get; } = [];

    public TlsServerOptions Server => new() { CertFile = At("server.crt"), KeyFile = At("server.key"), TrustedCAFile = At("ca.crt") };

    public TlsClientOptions Client => new() { CertFile = At("client.crt"), KeyFile = At("client.key"), TrustedCAFile = At("ca.crt") };

    public string At(string name) => _folder.File(name);

    public Party Leaf(string name, string key = "nistP256", byte serial = 2) =>
        new(name, Root, X509Parts.San("DNS:localhost", "IP:127.0.0.1")) { Key = PartyKey.Of(key), Serial = serial };

    public void Write(string name, params Party[] chain)
    {
        File.WriteAllText(At(name + ".crt"), string.Concat(chain.Select(one => one.Pem)));
        File.WriteAllText(At(name + ".key"), chain[0].KeyPem);
    }

    public TlsServer Serve(TlsServerOptions? options = null) => new(options ?? Server, Time, Lines);

    /// <summary>Returns what the server sent, the cipher suite, and why the server refused the client, if it did.</summary>
    public (byte[][] Sent, string Suite, string? Refusal) Shake(TlsServer server, TlsClientOptions? client = null)
    {
        using var session = new TlsSession(new TlsClient(client ?? Client, Time).Files.Current().Context!);
        using var handshake = new ServerHandshake(server);
        var (toServer, toClient) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        byte[][] sent = [];
        try
        {
            for (var isComplete = false; !isComplete;)
            {
                session.Handshake(toClient.WrittenSpan, out _, toServer, chain => (sent = chain) is [] ? CertificateVerdict.Rejected : default);
                toClient.ResetWrittenCount();
                isComplete = handshake.Step(toServer.WrittenSpan, out _, toClient);
                toServer.ResetWrittenCount();
            }

            using var served = handshake.TakeSession();
            return (sent, served.CipherSuite.ToString(), null);
        }
        catch (AuthenticationException refusal)
        {
            return (sent, "", refusal.Message);
        }
    }

    public void Dispose() => _folder.Dispose();
}
