using System.Buffers;
using System.IO.Pipelines;
using System.Security.Authentication;
using Netcd.Grpc.Server.Accepting;
using Netcd.Native.Tls;

namespace Netcd.Grpc.Server.Tls;

/// <summary>One TLS handshake of the server, and its results.</summary>
internal sealed class TlsHandshake(
    IDuplexPipe transport, HandshakeWork work, Patience patience, CancellationToken closed) : IDisposable
{
    private TlsSession? _session;
    private VerifiedClients? _clients;

    /// <summary>The reason why the client's certificate was rejected; null if it was not.</summary>
    public string? Refusal { get; private set; }

    /// <summary>The client, after its certificate has been verified.</summary>
    public VerifiedClient? Client { get; private set; }

    /// <summary>The host name that the client requested; empty if there is none.</summary>
    public string ServerName => _session?.ServerName ?? "";

    /// <summary>Exchanges the handshake's messages. What the client sends after them stays in the transport.</summary>
    /// <param name="current">Returns the server's settings. It may read files.</param>
    /// <exception cref="AuthenticationException">The handshake failed. Its alert is not flushed yet.</exception>
    /// <exception cref="IOException">The client has disconnected.</exception>
    public async Task RunAsync(Func<TlsSetup> current)
    {
        var input = transport.Input;
        for (var isComplete = false; !isComplete;)
        {
            var read = input.TryRead(out var ready) ? ready : await input.ReadAsync(patience.Token);
            if (read.Buffer.IsEmpty)
            {
                throw new EndOfStreamException();
            }

            await work.BeginAsync();
            try
            {
                isComplete = Step(read.Buffer, current);
            }
            finally
            {
                work.Rest();
            }

            await transport.Output.FlushAsync(patience.Token);
        }
    }

    /// <summary>Gives away the session of a completed handshake.</summary>
    public TlsSession TakeSession()
    {
        var session = _session ?? throw new InvalidOperationException("the handshake has no session");
        _session = null;
        return session;
    }

    public void Dispose() => _session?.Dispose();

    private bool Step(ReadOnlySequence<byte> received, Func<TlsSetup> current)
    {
        if (_session is null)
        {
            // A client that closes its side before our first answer cannot finish, so it does not get a signature.
            if (closed.IsCancellationRequested)
            {
                throw new EndOfStreamException();
            }

            var setup = current();
            _clients = setup.Clients;
            _session = new TlsSession(setup.Context);
        }

        var isComplete = _session.Accept(received.FirstSpan, out var consumed, transport.Output, Verify);
        transport.Input.AdvanceTo(received.GetPosition(consumed));
        return isComplete;
    }

    private ClientVerdict Verify(byte[][] chain)
    {
        string? refusal = null;
        Client = _clients?.Verify(chain, out refusal);
        Refusal = refusal;
        return Client is not null ? ClientVerdict.Accepted : TlsErrorText.VerdictOf(refusal);
    }
}
