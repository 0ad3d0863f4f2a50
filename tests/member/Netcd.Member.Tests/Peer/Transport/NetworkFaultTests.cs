using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Grpc.Server;
using Netcd.Peer.Connections;
using Netcd.Peer.Tests.Support;
using Netcd.Raft.Messages;
using Netcd.TestKit;

namespace Netcd.Peer.Tests.Transport;

/// <summary>Whatever goes wrong with one request, the next one is sent, and no caller gets an exception.</summary>
public sealed class NetworkFaultTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public NetworkFaultTests() => _listener.Start();

    private string Url => $"http://{_listener.LocalEndpoint}";

    public void Dispose() => _listener.Dispose();

    // HttpClient itself throws this exception if a connection is reset just after it was made.
    [Fact]
    public async Task An_error_of_a_socket_is_reported_as_a_failed_request()
    {
        using var http = new PeerHttp(new PeerConnector(tls: null, TimeSpan.FromMinutes(1), TimeProvider.System));
        using var request = PeerHttp.Request(HttpMethod.Post, PeerUrl.TryParse(Url)!, "/raft");
        request.Content = new ResetContent();

        await Assert.ThrowsAsync<HttpRequestException>(() => http.SendAsync(request, TestTimeout.Token()));
    }

    [Fact]
    public async Task Requests_to_a_port_that_resets_every_connection_have_no_answer()
    {
        await using var transport = new PeerTransport(new PeerOptions());
        for (var i = 0; i < 300; i++)
        {
            var asked = Task.Run(() => transport.Client.VersionAsync(Url, TestTimeout.Token()));
            while (!asked.IsCompleted)
            {
                if (_listener.Server.Poll(1000, SelectMode.SelectRead))
                {
                    _listener.AcceptSocket().Close(timeout: 0);
                }
            }

            Assert.Null(await asked);
        }
    }

    [Fact]
    public async Task A_pipeline_keeps_working_after_more_failures_than_it_has_workers()
    {
        await using var one = await TestPeer.StartAsync(1);
        await using var two = await TestPeer.StartAsync(2);
        one.Transport.AddRemote(two.Host.Id, [two.Url]);
        var message = new Message { Type = MessageType.HeartbeatResp, From = one.Host.Id, To = two.Host.Id };
        one.Host.RequestFault = new SocketException((int)SocketError.NotConnected);
        for (var i = 0; i <= PeerLimits.PipelineConnections; i++)
        {
            one.Transport.Send([message]);
            await one.Host.Unreachable.Reader.ReadAsync(TestTimeout.Token());
        }

        one.Host.RequestFault = null;
        one.Transport.Send([message]);

        Assert.Equal(MessageType.HeartbeatResp, (await two.Host.NextAsync()).Type);
    }

    [Fact]
    public async Task A_proposal_that_has_waited_in_the_pipeline_for_seconds_is_not_sent()
    {
        var time = new ManualTime();
        await using var one = await TestPeer.StartAsync(1, options: new PeerOptions { Time = time });
        one.Transport.AddRemote(new MemberId(2), [Url]);
        var hanging = new List<Socket>();
        for (var i = 0; i < PeerLimits.PipelineConnections; i++)
        {
            one.Transport.Send([Proposal("hangs")]);
            hanging.Add(await AcceptAsync("hangs"));
        }

        one.Transport.Send([Proposal("old")]);
        time.Advance(TimeSpan.FromSeconds(3));
        one.Transport.Send([Proposal("new")]);
        hanging[0].Dispose();

        (await AcceptAsync("new")).Dispose();
        hanging.ForEach(socket => socket.Dispose());
    }

    [Theory]
    [InlineData(false, 128)]
    [InlineData(true,  12)]
    public async Task A_burst_of_renewals_shares_a_limited_number_of_connections(bool hasFew, int limit)
    {
        var connections = new ConcurrentDictionary<int, bool>();
        await using var listener = new GrpcHost(new GrpcHostOptions
        {
            Listeners =
            [
                new ListenerOptions
                {
                    EndPoint = new IPEndPoint(IPAddress.Loopback, 0),
                    ServesGrpc = false,
                    Web = async http =>
                    {
                        connections[http.Connection.RemotePort] = true;
                        await Task.Delay(20);
                        http.Response.StatusCode = 404;
                        await http.Response.Body.WriteAsync("lease not found"u8.ToArray());
                    },
                },
            ],
        });
        await listener.StartAsync();
        await using var transport = new PeerTransport(
            new PeerOptions { ElectionTimeout = TimeSpan.FromMinutes(1), HasFewConnections = hasFew });

        var renewals = await Task.WhenAll(Enumerable.Range(1, 400).Select(lease => transport.Client.RenewLeaseAsync(
            $"http://{listener.EndPoints[0]}", new LeaseId(lease), TestTimeout.Token())));

        Assert.All(renewals, renewal => Assert.Equal(Refusal.LeaseNotFound, renewal.Refusal));
        Assert.InRange(connections.Count, 1, limit);
    }

    private static Message Proposal(string text) => new()
    {
        Type = MessageType.Prop,
        From = new MemberId(1),
        To = new MemberId(2),
        Entries = new[] { new Entry(Term.Zero, LogIndex.Zero, EntryType.Normal, Encoding.UTF8.GetBytes($"<{text}!>")) },
    };

    // Accepts a connection, reads a proposal from it, and checks which one it is.
    private async Task<Socket> AcceptAsync(string text)
    {
        var socket = await _listener.AcceptSocketAsync(TestTimeout.Token());
        var (request, buffer) = ("", new byte[4096]);
        while (!request.Contains("!>", StringComparison.Ordinal))
        {
            var count = await socket.ReceiveAsync(buffer, TestTimeout.Token());
            Assert.NotEqual(0, count);
            request += Encoding.Latin1.GetString(buffer, 0, count);
        }

        Assert.Contains($"<{text}!>", request, StringComparison.Ordinal);
        return socket;
    }

    private sealed class ResetContent : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            throw new SocketException((int)SocketError.NotConnected);

        protected override bool TryComputeLength(out long length)
        {
            length = 1;
            return true;
        }
    }
}
