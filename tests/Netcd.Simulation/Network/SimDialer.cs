using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Netcd.Peer.Connections;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Network;

/// <summary>
/// Takes the place of sockets and of the framework's HTTP client, whose timers are real. Each request has a connection
/// of its own, and a body ends with the data in its direction.
/// </summary>
internal sealed class SimDialer(SimNetwork network, MemberRun owner) : IPeerNetwork
{
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(2);

    public async Task<PeerConnection> ConnectAsync(PeerUrl url, CancellationToken cancellation)
    {
        var socket = await DialAsync(url, cancellation) ?? throw new SocketException((int)SocketError.ConnectionRefused);
        return new PeerConnection(socket, socket);
    }

    public HttpMessageHandler NewHandler(TimeSpan? lifetime, int connectionsMax) => new Handler(this);

    private async Task<SimSocket?> DialAsync(PeerUrl url, CancellationToken cancellation)
    {
        var target = network.World.Cluster.Machines.Single(machine => machine.PeerUrls.Contains(url.Text));
        var connecting = network.ConnectAsync(owner, target);
        try
        {
            // The framework's client does not wrap this exception either.
            return await connecting.WaitAsync(DialTimeout, owner.Process.Time, cancellation) is not { } socket ? null
                : network.Link(owner.Machine, target).IsResetting ? throw new SocketException((int)SocketError.ConnectionReset)
                : socket;
        }
        catch
        {
            _ = CloseAsync(connecting);
            throw;
        }

        static async Task CloseAsync(Task<SimSocket?> late) => (await late)?.Dispose();
    }

    private sealed class Handler(SimDialer dialer) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            using var socket = await dialer.DialAsync(PeerHttp.UrlOf(request), cancellationToken)
                ?? throw new HttpRequestException("connection refused");
            var headers = request.Headers.NonValidated.Select(static header => (header.Key, header.Value.ToString()));
            var head = new HttpHead([request.Method.Method, request.RequestUri!.AbsolutePath, "HTTP/1.1"], headers); // Always set.
            await socket.WriteAsync(head.ToBytes(), cancellationToken);
            await (request.Content?.CopyToAsync(socket, cancellationToken) ?? Task.CompletedTask);
            socket.Shutdown();

            var input = PipeReader.Create(socket);
            var answer = await HttpHead.ReadAsync(input, cancellationToken);
            var body = await input.ReadAtLeastAsync(1, cancellationToken);
            while (!body.IsCompleted)
            {
                input.AdvanceTo(body.Buffer.Start, body.Buffer.End);
                body = await input.ReadAsync(cancellationToken);
            }

            var response = new HttpResponseMessage((HttpStatusCode)int.Parse(answer.Words[1]))
            {
                Content = new ByteArrayContent(body.Buffer.ToArray()),
            };
            await input.CompleteAsync();
            foreach (var (name, value) in answer.Headers)
            {
                if (name == "Content-Length" && long.Parse(value) != response.Content.Headers.ContentLength)
                {
                    throw new HttpRequestException("the response ended prematurely");
                }

                response.Headers.TryAddWithoutValidation(name, value);
            }

            return response;
        }
    }
}
