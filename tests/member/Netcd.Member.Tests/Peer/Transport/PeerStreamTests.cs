using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Peer.Tests.Support;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;
using Netcd.TestKit;

namespace Netcd.Peer.Tests.Transport;

/// <summary>Two members over loopback, or one member and a socket that does not follow the protocol.</summary>
public sealed class PeerStreamTests
{
    [Fact]
    public async Task Messages_arrive_in_order_both_ways_small_and_large()
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        await ConnectAsync(a, b);
        for (ulong i = 1; i <= 500; i++)
        {
            // Some messages are larger than any buffer on the way.
            var size = i % 100 == 0 ? 3_000_000 : (int)(i % 7) * 1000;
            a.Transport.Send([App(1, 2, i, size), Heartbeat(1, 2, i)]);
            b.Transport.Send([Heartbeat(2, 1, i)]);

            // With a real leader, raft's window limits how far it gets ahead.
            await ReceiveAsync(b.Host, i, size);
            Assert.Equal(i, (await a.Host.NextAsync()).Commit.Value);
        }
    }

    [Fact]
    public async Task Messages_reach_a_peer_that_has_not_opened_its_streams()
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        a.Transport.AddRemote(b.Host.Id, b.Host.AdvertisedPeerUrls);
        a.Transport.Send([Heartbeat(1, 2, 7)]);
        Assert.Equal(7UL, (await b.Host.NextAsync()).Commit.Value);

        // The request contained the URLs of its sender, so the sender can be answered.
        b.Transport.Send([Heartbeat(2, 1, 8)]);
        Assert.Equal(8UL, (await a.Host.NextAsync()).Commit.Value);
    }

    [Fact]
    public async Task A_peer_whose_process_ends_is_reported_at_once_and_only_once()
    {
        // The read timeout is longer than the test, so the end cannot be noticed through silence.
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        await ConnectAsync(a, b);
        Assert.NotNull(a.Transport.ActiveSince(b.Host.Id));
        await b.KillAsync();
        Assert.Equal(b.Host.Id, await a.Host.Disconnected.Reader.ReadAsync(TestTimeout.Token()));
        await Eventually.MatchesAsync(() => a.Transport.ActiveSince(b.Host.Id), seen => seen is null);
        Assert.False(a.Host.Disconnected.Reader.TryRead(out _));
    }

    [Fact]
    public async Task A_dial_that_came_before_the_peer_knew_the_member_is_repeated_by_the_clock()
    {
        var time = new ManualTime();
        await using var a = await TestPeer.StartAsync(1, options: new PeerOptions { Time = time });
        await using var b = await TestPeer.StartAsync(2);
        a.Add(b);

        // The refused request has told b where a is.
        await Eventually.TrueAsync(() =>
        {
            b.Transport.Send([Heartbeat(2, 1, 1)]);
            return a.Host.Received.Reader.TryRead(out _);
        });
        b.Add(a);
        await Eventually.EqualAsync(2, () => a.Transport.FindPeer(b.Host.Id)?.OutgoingStreams.Count());
        Assert.False(a.Transport.FindPeer(b.Host.Id)?.IsWhole);

        await Eventually.TrueAsync(() =>
        {
            time.Advance(PeerLimits.RedialInterval);
            return a.Transport.FindPeer(b.Host.Id) is { IsWhole: true };
        });
    }

    [Fact]
    public async Task A_peer_with_working_streams_is_active_again_after_an_old_request_has_failed()
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        await ConnectAsync(a, b);
        var link = a.Transport.FindPeer(b.Host.Id)!;

        link.OnInactive("pipeline", "", "timed out", isBroken: false);
        link.Beat(isLate: false);

        Assert.NotNull(link.ActiveSince);
    }

    [Fact]
    public async Task A_member_that_was_suspended_keeps_its_streams()
    {
        var time = new ManualTime();
        await using var a = await TestPeer.StartAsync(1, options: new PeerOptions { Time = time });
        await using var b = await TestPeer.StartAsync(2);
        await ConnectAsync(a, b);
        var connectedSince = a.Transport.ActiveSince(b.Host.Id);
        var streams = a.Transport.FindPeer(b.Host.Id);

        time.Suspend(TimeSpan.FromMinutes(1));
        time.Advance(TimeSpan.Zero);

        // If a stream had been closed, its reader would end, and messages in transit would be lost with it.
        for (ulong i = 1; i <= 100; i++)
        {
            b.Transport.Send([Heartbeat(2, 1, i)]);
            Assert.Equal(i, (await a.Host.NextAsync()).Commit.Value);
        }

        Assert.True(streams!.IsWhole); // It was connected before.
        Assert.Equal(connectedSince, a.Transport.ActiveSince(b.Host.Id));
    }

    [Theory]
    [InlineData(MessageType.Prop)]
    [InlineData(MessageType.ReadIndex)]
    public async Task A_member_that_was_suspended_sends_no_request_into_a_stream_that_its_peer_gave_up(MessageType type)
    {
        var time = new ManualTime();
        await using var a = await TestPeer.StartAsync(1, options: new PeerOptions { Time = time });
        await using var b = await TestPeer.StartAsync(2);
        a.Add(b);
        using var abandoned = await OpenStreamAsync(a, "message", from: 2);
        await Eventually.TrueAsync(() =>
        {
            time.Advance(PeerLimits.LinkHeartbeatInterval);
            return abandoned.Available > 0;
        });

        // The client's request may be handled before or after the timers that are due.
        time.Suspend(TimeSpan.FromSeconds(10));
        Send("before the timers"u8);
        Assert.Equal(type, (await b.Host.NextAsync()).Type);
        time.Advance(TimeSpan.Zero);
        a.Transport.FindPeer(b.Host.Id)?.Beat(isLate: false); // A real timer that was late fires again at once.
        Send("after the timers"u8);
        Assert.Equal(type, (await b.Host.NextAsync()).Type);

        time.Advance(PeerLimits.LinkHeartbeatInterval);
        Send("on the stream again\r\n\r\n"u8);
        Assert.Contains("on the stream again", await ReadHeadAsync(abandoned.GetStream()), StringComparison.Ordinal);

        void Send(ReadOnlySpan<byte> data)
        {
            Entry[] entries = [new(Term.Zero, LogIndex.Zero, EntryType.Normal, data.ToArray())];
            a.Transport.Send([new Message { Type = type, From = a.Host.Id, To = b.Host.Id, Entries = entries }]);
        }
    }

    [Fact]
    public async Task Without_streams_other_messages_do_not_crowd_out_hundreds_of_proposals()
    {
        // With the real clock, a busy machine lets the last proposals wait beyond PipelineWaitMax.
        await using var a = await TestPeer.StartAsync(1, options: new PeerOptions { Time = new ManualTime() });
        await using var b = await TestPeer.StartAsync(2);
        a.Transport.AddRemote(b.Host.Id, b.Host.AdvertisedPeerUrls);
        var proposals = Enumerable.Repeat(App(1, 2, 1, 10) with { Type = MessageType.Prop }, 500).ToList();
        a.Transport.Send([.. Enumerable.Repeat(Heartbeat(1, 2, 1), 10 * PeerLimits.PipelineMessagesMax), .. proposals]);

        foreach (var proposal in proposals)
        {
            var message = await b.Host.NextAsync();
            while (message.Type == MessageType.Heartbeat)
            {
                message = await b.Host.NextAsync();
            }

            Assert.Equal(proposal.Type, message.Type);
        }
    }

    [Fact]
    public async Task A_stream_is_dialed_again_whatever_ended_it()
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        await ConnectAsync(a, b);
        var connectedSince = a.Transport.ActiveSince(b.Host.Id);
        a.Host.Fault = new InvalidOperationException("failure of the member");
        b.Transport.Send([Heartbeat(2, 1, 1)]);

        await Eventually.TrueAsync(() => a.Transport.ActiveSince(b.Host.Id) is { } since && since != connectedSince
            && a.Transport.FindPeer(b.Host.Id) is { IsWhole: true });
    }

    [Fact]
    public async Task A_peer_that_never_ran_is_unreachable_but_not_reported_as_gone()
    {
        await using var a = await TestPeer.StartAsync(1);
        using var dead = new DeadAddress();
        a.Transport.AddPeer(new MemberId(2), [dead.Url]);
        a.Transport.Send([Heartbeat(1, 2, 1)]);
        Assert.Equal(new MemberId(2), await a.Host.Unreachable.Reader.ReadAsync(TestTimeout.Token()));
        Assert.False(a.Host.Disconnected.Reader.TryRead(out _));
        Assert.Null(a.Transport.ActiveSince(new MemberId(2)));
    }

    [Fact]
    public async Task A_removed_member_is_notified_once_by_each_peer()
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        a.Host.Removed[b.Host.Id] = true;
        b.Add(a);
        await b.Host.RemovalClaims.Reader.ReadAsync(TestTimeout.Token());
        a.Host.Result = PeerMessageResult.RemovedMember;
        b.Transport.Send([Heartbeat(2, 1, 1)]);
        await b.Host.Unreachable.Reader.ReadAsync(TestTimeout.Token());
        Assert.False(b.Host.RemovalClaims.Reader.TryRead(out _));

        await using var c = await TestPeer.StartAsync(3);
        c.Host.Removed[b.Host.Id] = true;
        b.Add(c);
        await b.Host.RemovalClaims.Reader.ReadAsync(TestTimeout.Token());
    }

    [Fact]
    public async Task A_member_of_another_cluster_gets_no_stream_and_sends_no_message()
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2, clusterId: 0xc2);
        a.Add(b);
        b.Add(a);
        b.Transport.Send([Heartbeat(2, 1, 1)]);
        Assert.Equal(a.Host.Id, await b.Host.Unreachable.Reader.ReadAsync(TestTimeout.Token()));
        Assert.False(a.Host.Received.Reader.TryRead(out _));
        Assert.False(b.Host.RemovalClaims.Reader.TryRead(out _));
    }

    [Fact]
    public async Task A_large_append_never_delays_heartbeats()
    {
        await using var a = await TestPeer.StartAsync(1);
        using var dead = new DeadAddress();
        a.Transport.AddPeer(new MemberId(2), [dead.Url]);
        using var heartbeats = await OpenStreamAsync(a, "message", from: 2);
        await Eventually.TrueAsync(() =>
        {
            a.Transport.Send([App(1, 2, 1, 1_000_000)]);
            return a.Host.Unreachable.Reader.TryRead(out _);
        });

        a.Transport.Send([App(1, 2, 1, 1000), Heartbeat(1, 2, 7)]);

        // Much less than the large append has been sent.
        var bytes = new byte[4096];
        var length = 0;
        while (!bytes.AsSpan(0, length).EndsWith("\r\n"u8) || length < 1000)
        {
            length += await heartbeats.GetStream().ReadAsync(bytes.AsMemory(length), TestTimeout.Token());
        }
    }

    [Fact]
    public async Task Large_proposals_reach_the_leader()
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        await ConnectAsync(a, b);

        a.Transport.Send([App(1, 2, 1, 1_000_000) with { Type = MessageType.Prop }]);

        Assert.Equal(1_000_000, (await b.Host.NextAsync()).Entries.Span[0].Data.Length);
    }

    [Fact]
    public async Task A_peer_that_reads_nothing_costs_a_bounded_amount_of_memory()
    {
        await using var a = await TestPeer.StartAsync(1);
        using var dead = new DeadAddress();
        a.Transport.AddPeer(new MemberId(2), [dead.Url]);
        using var reader = await OpenStreamAsync(a, "msgapp", from: 2);

        // Messages fill the buffers of the sockets and then the queue of 64 MiB; the rest is dropped. The test tracks
        // each message, because other tests use memory at the same time.
        var sent = new List<WeakReference>();
        for (ulong i = 1; i <= 400; i++)
        {
            sent.Add(SendLarge(a, i));
        }

        Assert.Equal(new MemberId(2), await a.Host.Unreachable.Reader.ReadAsync(TestTimeout.Token()));
        GC.Collect();
        var held = sent.Count(message => message.IsAlive);
        Assert.True(held is > 10 and < 100, $"{held} messages of a megabyte");
    }

    [Theory]
    [InlineData("msgapp", "03", "unknown kind")]
    [InlineData("msgapp", "020000000100000000", "length of 4 GiB")]
    [InlineData("msgapp", "02000000000000000BFFFFFFFFFFFFFFFFFFFFFF", "garbage")]
    [InlineData("message", "FFFFFFFFFFFFFFFF", "length of 2^64-1")]
    [InlineData("message", "0000000000000003FFFFFF", "garbage")]
    public async Task A_stream_with_invalid_data_is_closed_and_dialed_again(string kind, string hex, string what)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using var a = await TestPeer.StartAsync(1);
        a.Transport.AddPeer(new MemberId(2), [$"http://{listener.LocalEndpoint}"]);
        var dials = 0;
        while (dials < 2)
        {
            // Not disposed before the test ends, because the other side must close it.
            var connection = await listener.AcceptTcpClientAsync(TestTimeout.Token());
            var stream = connection.GetStream();
            if (!(await ReadHeadAsync(stream)).Contains($"/raft/stream/{kind}/1 ", StringComparison.Ordinal))
            {
                continue;
            }

            dials++;
            var bytes = Convert.FromHexString(hex);
            await stream.WriteAsync(Encoding.ASCII.GetBytes(
                $"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n{bytes.Length:x}\r\n"));
            await stream.WriteAsync(bytes);
            Assert.True(await EndsAsync(stream), what);
        }

        Assert.False(a.Host.Received.Reader.TryRead(out _));
    }

    [Fact]
    public async Task Nothing_reaches_the_member_after_a_stop()
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        await ConnectAsync(a, b);
        b.Transport.Stop();
        while (b.Host.Received.Reader.TryRead(out _))
        {
        }

        // The first message may still be written to a stream that is no longer read.
        await Eventually.TrueAsync(() =>
        {
            a.Transport.Send([Heartbeat(1, 2, 1)]);
            return a.Host.Unreachable.Reader.TryRead(out _);
        });
        Assert.False(b.Host.Received.Reader.TryRead(out _));
    }

    [Fact]
    public async Task A_changed_address_is_used()
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        using var dead = new DeadAddress();
        a.Transport.AddPeer(b.Host.Id, [dead.Url]);
        b.Add(a);
        a.Transport.UpdatePeer(b.Host.Id, b.Host.AdvertisedPeerUrls);
        await Eventually.TrueAsync(() => a.Transport.FindPeer(b.Host.Id) is { ActiveSince: not null });
    }

    internal static async Task ConnectAsync(TestPeer a, TestPeer b)
    {
        // A dial to a member that does not know the caller is refused and repeated later. The clock of a may stand still.
        b.Add(a);
        a.Add(b);

        // Appends and other messages use different streams; a direction is connected once both exist.
        await Eventually.TrueAsync(() => a.Transport.FindPeer(b.Host.Id) is { IsWhole: true }
            && b.Transport.FindPeer(a.Host.Id) is { IsWhole: true });
    }

    internal static Message Heartbeat(ulong from, ulong to, ulong commit) => new()
    {
        Type = MessageType.Heartbeat,
        From = new MemberId(from),
        To = new MemberId(to),
        Term = new Term(1),
        Commit = new LogIndex(commit),
    };

    private static Message App(ulong from, ulong to, ulong index, int size) => new()
    {
        Type = MessageType.App,
        From = new MemberId(from),
        To = new MemberId(to),
        Term = new Term(1),
        LogTerm = new Term(1),
        Index = new LogIndex(index - 1),
        Entries = new[] { new Entry(new Term(1), new LogIndex(index), EntryType.Normal, new byte[size]) },
    };

    [System.Runtime.CompilerServices.MethodImpl(System.Runtime.CompilerServices.MethodImplOptions.NoInlining)]
    private static WeakReference SendLarge(TestPeer peer, ulong index)
    {
        var message = App(peer.Host.Id.Value, 2, index, 1_000_000);
        peer.Transport.Send([message]);
        return new WeakReference(message);
    }

    private static async Task ReceiveAsync(FakeHost host, ulong index, int size)
    {
        var hasAppend = false;
        var hasHeartbeat = false;
        while (!hasAppend || !hasHeartbeat)
        {
            var message = await host.NextAsync();
            if (message.Type == MessageType.App)
            {
                Assert.Equal(index - 1, message.Index.Value);
                Assert.Equal(size, message.Entries.Span[0].Data.Length);
                hasAppend = true;
            }
            else
            {
                Assert.Equal(index, message.Commit.Value);
                hasHeartbeat = true;
            }
        }
    }

    private static async Task<TcpClient> OpenStreamAsync(TestPeer peer, string kind, ulong from)
    {
        var client = new TcpClient { ReceiveBufferSize = 4096 };
        await client.ConnectAsync("127.0.0.1", new Uri(peer.Url).Port);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
            $"GET /raft/stream/{kind}/{from:x} HTTP/1.1\r\nHost: x\r\nX-Raft-To: {peer.Host.Id}\r\n"
            + $"X-Etcd-Cluster-Id: {peer.Host.ClusterId:x}\r\nX-Min-Cluster-Version: 3.0.0\r\n"
            + $"X-Server-From: {from:x}\r\nX-Server-Version: 3.5.30\r\n\r\n"));
        Assert.StartsWith("HTTP/1.1 200 OK", await ReadHeadAsync(client.GetStream()), StringComparison.Ordinal);
        await Eventually.TrueAsync(() => peer.Transport.OutgoingStreams.Any());
        return client;
    }

    // The connection may end with or without a reset, because there may be unread bytes.
    private static async Task<bool> EndsAsync(NetworkStream stream)
    {
        try
        {
            return await stream.ReadAsync(new byte[1], TestTimeout.Token()) == 0;
        }
        catch (IOException)
        {
            return true;
        }
    }

    private static async Task<string> ReadHeadAsync(NetworkStream stream)
    {
        var head = new StringBuilder();
        var one = new byte[1];
        while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal)
            && await stream.ReadAsync(one, TestTimeout.Token()) == 1)
        {
            head.Append((char)one[0]);
        }

        return head.ToString();
    }
}
