using System.IO.Pipes;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Netcd.TestKit;
using Netcd.Tls.Dialing;
using Netcd.Tls.Files;
using Netcd.Tls.Tests.Support;

namespace Netcd.Tls.Tests.Dialing;

/// <summary>Both of the client's ways to TLS, against the framework's server.</summary>
public sealed class TlsClientTests : IDisposable
{
    private readonly TlsFolder _files = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public TlsClientTests() => _listener.Start();

    public void Dispose()
    {
        _listener.Dispose();
        _files.Dispose();
    }

    [Fact]
    public void The_form_of_a_certificate_for_Windows_keeps_its_key()
    {
        var pair = new CertifiedKey(LoadedFile.Read(_files.Client.CertFile), LoadedFile.Read(_files.Client.KeyFile));
        using var stored = CertifiedKey.WithStoredKey(pair.ToFramework().Leaf);
        Assert.Equal(pair.Leaf.Raw.ToArray(), stored.RawData);
        Assert.True(stored.HasPrivateKey);
        Assert.Same(pair.FrameworkContext, pair.FrameworkContext);
    }

    [Theory]
    [InlineData(true,  SslProtocols.Tls12)]
    [InlineData(true,  SslProtocols.Tls13)]
    [InlineData(false, SslProtocols.Tls13)]
    public async Task Data_of_every_size_arrives_while_both_directions_are_busy(bool usesOpenSsl, SslProtocols version)
    {
        var echo = EchoAsync();
        await using var stream = await ConnectAsync(_files.Client with { UsesOpenSsl = usesOpenSsl, MaxVersion = version });
        int[] sizes = [0, 1, 100, 16_383, 16_384, 16_385, 65_536, 65_537, 300_000];
        var sent = new byte[3_000_000];
        new Random(1).NextBytes(sent);
        var writing = Task.Run(async () =>
        {
            var random = new Random(2);
            for (int at = 0, size; at < sent.Length; at += size)
            {
                size = Math.Min(sizes[random.Next(sizes.Length)], sent.Length - at);
                await stream.WriteAsync(sent.AsMemory(at, size), TestTimeout.Token());
            }
        });

        var (received, choice) = (new byte[sent.Length], new Random(3));
        for (var at = 0; at < sent.Length;)
        {
            at += await stream.ReadAsync(received.AsMemory(at, Math.Min(sizes[choice.Next(sizes.Length)], sent.Length - at)), TestTimeout.Token());
        }

        await writing;
        await stream.DisposeAsync();
        Assert.True(sent.AsSpan().SequenceEqual(received));
        Assert.Equal("localhost CN=client", await echo);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_server_is_refused_with_Gos_reason(bool usesOpenSsl)
    {
        var options = _files.Client with { UsesOpenSsl = usesOpenSsl };
        const string Failed = "tls: failed to verify certificate: x509: certificate ";

        Assert.Equal(Failed + "is valid for localhost, not other", await RefusalAsync(options, "other"));
        Assert.Equal("client certificate authentication failed", await RefusalAsync(options with { AllowedCommonNames = ["peer"] }));
        Assert.Equal(
            "client certificate authentication failed",
            await RefusalAsync(options with { AllowedCommonNames = ["server"], SkipsVerification = true }));
        _files.Write("ca", new Party("other", null, X509Parts.Ca));
        Assert.Equal(Failed + "signed by unknown authority", await RefusalAsync(options));
    }

    [Fact]
    public async Task A_server_without_TLS_is_named_as_such()
    {
        var connecting = ConnectAsync(_files.Client);
        using var server = await _listener.AcceptSocketAsync(TestTimeout.Token());
        await server.SendAsync("HTTP/1.1 400 Bad Request\r\n\r\n"u8.ToArray());

        Assert.Equal(TlsErrorText.NotTls, (await Assert.ThrowsAsync<AuthenticationException>(() => connecting)).Message);
    }

    [Fact]
    public async Task Closing_ends_a_read_that_waits_and_later_writes()
    {
        var echo = EchoAsync();
        var stream = await ConnectAsync(_files.Client, "127.0.0.1");
        await stream.WriteAsync(new byte[1]);
        Assert.Equal(1, await stream.ReadAsync(new byte[1]));
        var read = stream.ReadAsync(new byte[1]).AsTask();

        await stream.DisposeAsync();

        // The socket is shut down and then closed, so the read sees the end or an error.
        Assert.True(await Record.ExceptionAsync(() => read.WaitAsync(TestTimeout.Token())) is IOException || await read.WaitAsync(TimeSpan.Zero) == 0);
        await Assert.ThrowsAsync<IOException>(() => stream.WriteAsync(new byte[1]).AsTask());
        Assert.Equal(" CN=client", await echo);
    }

    [Fact]
    public async Task A_file_that_hangs_holds_neither_the_caller_nor_its_time_limit()
    {
        var client = new TlsClient(_files.Client, _files.Time);
        using var pipe = new AnonymousPipeServerStream(PipeDirection.Out);
        using var readingEnd = pipe.ClientSafePipeHandle;
        File.Delete(_files.At("client.crt"));
        File.CreateSymbolicLink(_files.At("client.crt"), $"/dev/fd/{readingEnd.DangerousGetHandle()}");
        using var limit = new CancellationTokenSource();

        var attempts = Enumerable.Range(0, 100).Select(_ => client.AuthenticateAsync(new MemoryStream(), "a", false, limit.Token)).ToList();
        await limit.CancelAsync();

        await Assert.AllAsync(attempts, attempt => Assert.ThrowsAnyAsync<OperationCanceledException>(() => attempt));
    }

    private async Task<string> RefusalAsync(TlsClientOptions options, string host = "localhost")
    {
        var echo = EchoAsync();
        var refusal = await Assert.ThrowsAsync<AuthenticationException>(() => ConnectAsync(options, host));
        await echo;
        return refusal.Message;
    }

    private async Task<Stream> ConnectAsync(TlsClientOptions options, string host = "localhost")
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(_listener.LocalEndpoint);
        return await new TlsClient(options, _files.Time)
            .AuthenticateAsync(new NetworkStream(socket, ownsSocket: true), host, isHttp2: true, TestTimeout.Token());
    }

    // Returns the name that the client asked for, and its certificate's subject.
    private async Task<string> EchoAsync()
    {
        await using var tls = new SslStream(new NetworkStream(await _listener.AcceptSocketAsync(TestTimeout.Token()), ownsSocket: true));
        using var own = X509Certificate2.CreateFromPemFile(_files.At("server.crt"), _files.At("server.key"));
        var client = "";
        try
        {
            await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = SslStreamCertificateContext.Create(own, null, offline: true),
                ApplicationProtocols = [SslApplicationProtocol.Http2],
                ClientCertificateRequired = true,
                RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null,
            });
            client = $"{tls.TargetHostName} {tls.RemoteCertificate?.Subject}";
            await tls.CopyToAsync(tls);
        }
        catch (Exception end) when (end is IOException or AuthenticationException)
        {
            // The client has refused the server, or has gone.
        }

        return client;
    }
}
