using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Peer.Snapshots;
using Netcd.Peer.Tests.Support;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Peer.Tests.Transport;

/// <summary>Snapshot transfers: message and database arrive whole, and the result is reported exactly once.</summary>
public sealed class SnapshotTransferTests : IDisposable
{
    private const int AttemptsMax = 20;

    private readonly ManualTime _logTime = new();
    private readonly Backend _backend;

    public SnapshotTransferTests()
    {
        var disk = new SimDisk();
        disk.CreateDirectory("/snap");
        _backend = Backend.Open(
            disk, "/snap/db", new BackendOptions { LogSyncs = new(_logTime) }, failure => throw new InvalidOperationException("fatal", failure));
        using (_backend.EnterWrite())
        {
            for (var i = 0; i < 40; i++)
            {
                _backend.Put(BucketId.Lease, BitConverter.GetBytes(i), new byte[100_000]);
            }
        }

        _backend.Commit();
    }

    public void Dispose() => _backend.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Message_and_database_arrive_whole(bool isLogSlow)
    {
        if (isLogSlow)
        {
            _backend.Options.LogSyncs.Begin();
            _logTime.Advance(TimeSpan.FromMilliseconds(50));
        }

        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        a.Add(b);
        var expected = new byte[Length()];
        using (var snapshot = _backend.OpenImage())
        {
            snapshot.Read(0, expected);
        }

        a.Transport.SendSnapshot(Snapshot(to: 2));
        Assert.Equal((b.Host.Id, SnapshotDelivery.Finished), await NextReportAsync(a));
        var message = await b.Host.NextAsync();
        Assert.Equal(MessageType.Snap, message.Type);
        Assert.Equal(70UL, message.Snapshot?.Metadata.Index.Value);
        var received = b.Host.Snapshots[new LogIndex(70)];
        Assert.True(received is { IsComplete: true, IsDisposed: true });
        Assert.Equal(expected, received.Bytes);
        Assert.True(expected.Length > 4_000_000);
        Assert.Equal(isLogSlow, _backend.Options.LogSyncs.Rests > 0);
        Assert.False(a.Host.SnapshotReports.Reader.TryRead(out _));
    }

    // A write that had to wait goes on on the thread that also reads the streams of the other members.
    [Fact]
    public async Task A_sender_leaves_its_thread_even_if_no_write_waits()
    {
        using var image = _backend.OpenImage();
        using var limit = new CancellationTokenSource();
        using var watch = new StalledTransferMonitor(limit, _logTime);
        using var body = new MemoryStream();
        var scheduler = new SimScheduler(new Prng(1));
        var (process, context) = (new SimProcess(scheduler, "sender"), SynchronizationContext.Current);
        SynchronizationContext.SetSynchronizationContext(new SimContext(process));
        var sending = ImageWriter.WriteAsync(image, body, watch, process.Time, limit.Token);
        var atReturn = body.Length;
        scheduler.RunFor(TimeSpan.FromSeconds(10));
        SynchronizationContext.SetSynchronizationContext(context);
        await sending.WaitAsync(TimeSpan.FromMinutes(1));

        Assert.InRange(atReturn, 1, PeerLimits.SnapshotPieceBytes);
        Assert.Equal(image.LengthBytes, body.Length);
    }

    [Theory]
    [InlineData(PeerMessageResult.RemovedMember)]
    [InlineData(PeerMessageResult.Refused)]
    public async Task A_snapshot_that_the_member_refuses_is_reported_as_failed_once(PeerMessageResult result)
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        a.Add(b);
        b.Host.Result = result;
        a.Transport.SendSnapshot(Snapshot(to: 2));
        Assert.Equal((b.Host.Id, SnapshotDelivery.Failed), await NextReportAsync(a));
        Assert.False(a.Host.SnapshotReports.Reader.TryRead(out _));
    }

    [Fact]
    public async Task A_snapshot_fails_if_the_receiver_cannot_create_its_file()
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        a.Add(b);
        b.Host.DiskError = "no space left on device";
        a.Transport.SendSnapshot(Snapshot(to: 2));
        Assert.Equal((b.Host.Id, SnapshotDelivery.Failed), await NextReportAsync(a));
        Assert.False(b.Host.Received.Reader.TryRead(out _));
    }

    [Fact]
    public async Task Snapshots_to_unreachable_and_unknown_peers_fail()
    {
        await using var a = await TestPeer.StartAsync(1);
        a.Transport.AddPeer(new MemberId(2), ["http://127.0.0.1:1"]);
        a.Transport.SendSnapshot(Snapshot(to: 2));
        Assert.Equal((new MemberId(2), SnapshotDelivery.Failed), await NextReportAsync(a));
        a.Transport.SendSnapshot(Snapshot(to: 3));
        Assert.Equal((new MemberId(3), SnapshotDelivery.Failed), await NextReportAsync(a));
    }

    [Fact]
    public async Task A_second_snapshot_to_the_same_peer_fails_while_the_first_is_being_sent()
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        a.Add(b);
        for (var attempt = 1; ; attempt++)
        {
            a.Transport.SendSnapshot(Snapshot(to: 2));
            a.Transport.SendSnapshot(Snapshot(to: 2));
            var first = (await NextReportAsync(a)).Status;
            Assert.Equal(SnapshotDelivery.Finished, (await NextReportAsync(a)).Status);
            if (first == SnapshotDelivery.Failed)
            {
                return;
            }

            // This thread was paused until the first snapshot had arrived, so try again.
            Assert.True(attempt < AttemptsMax, "no snapshot was refused");
        }
    }

    [Fact]
    public async Task An_aborted_transfer_leaves_no_file_and_no_message()
    {
        await using var b = await TestPeer.StartAsync(2);
        using (await BeginToSendAsync(b, Message(to: 2)))
        {
            await Eventually.TrueAsync(() => b.Host.Snapshots.ContainsKey(new LogIndex(70)));
        }

        var file = b.Host.Snapshots[new LogIndex(70)];
        await Eventually.TrueAsync(() => file.IsDisposed);
        Assert.False(file.IsComplete);
        Assert.False(b.Host.Received.Reader.TryRead(out _));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_snapshot_replaces_a_stalled_one_of_an_older_or_equal_term(ulong term)
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        a.Add(b);
        using var frozen = await BeginToSendAsync(b, Message(to: 2, term, index: 69));
        await Eventually.TrueAsync(() => b.Host.Snapshots.ContainsKey(new LogIndex(69)));
        a.Transport.SendSnapshot(Snapshot(to: 2));
        Assert.Equal((b.Host.Id, SnapshotDelivery.Finished), await NextReportAsync(a));
        Assert.Equal(70UL, (await b.Host.NextAsync()).Snapshot?.Metadata.Index.Value);
        Assert.False(b.Host.Received.Reader.TryRead(out _));
        var left = b.Host.Snapshots[new LogIndex(69)];
        Assert.True(left is { IsDisposed: true, IsComplete: false });
        Assert.Equal(Length(), b.Host.Snapshots[new LogIndex(70)].Bytes.Length);
    }

    [Fact]
    public async Task A_snapshot_of_an_older_term_does_not_replace_the_one_being_received()
    {
        await using var a = await TestPeer.StartAsync(1);
        await using var b = await TestPeer.StartAsync(2);
        a.Add(b);
        using var newer = await BeginToSendAsync(b, Message(to: 2, term: 3, index: 71));
        await Eventually.TrueAsync(() => b.Host.Snapshots.ContainsKey(new LogIndex(71)));
        a.Transport.SendSnapshot(Snapshot(to: 2));
        Assert.Equal((b.Host.Id, SnapshotDelivery.Failed), await NextReportAsync(a));
        Assert.False(b.Host.Snapshots[new LogIndex(71)].IsDisposed);
    }

    [Fact]
    public async Task A_snapshot_of_a_new_term_cancels_the_one_of_the_old_term()
    {
        await using var a = await TestPeer.StartAsync(1);
        using var silent = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        silent.Start();
        a.Transport.AddPeer(new MemberId(2), [$"http://{silent.LocalEndpoint}"]);
        a.Transport.SendSnapshot(Snapshot(to: 2));
        using var first = await silent.AcceptTcpClientAsync(TestTimeout.Token());
        await using var b = await TestPeer.StartAsync(2);
        a.Transport.UpdatePeer(new MemberId(2), b.Host.AdvertisedPeerUrls);
        a.Transport.SendSnapshot(Snapshot(to: 2, term: 3));
        Assert.Equal((b.Host.Id, SnapshotDelivery.Finished), await NextReportAsync(a));
        Assert.Equal(new Term(3), (await b.Host.NextAsync()).Term);
        Assert.False(a.Host.SnapshotReports.Reader.TryRead(out _));
    }

    // Sends the message and the first three bytes of a longer database.
    private static async Task<System.Net.Sockets.TcpClient> BeginToSendAsync(TestPeer to, Message snapshot)
    {
        var client = new System.Net.Sockets.TcpClient();
        await client.ConnectAsync("127.0.0.1", new Uri(to.Url).Port);
        var message = MessageCodec.Encode(snapshot, MessageForm.V36);
        await client.GetStream().WriteAsync(System.Text.Encoding.ASCII.GetBytes(
            "POST /raft/snapshot HTTP/1.1\r\nHost: x\r\nX-Etcd-Cluster-Id: c1\r\nX-Min-Cluster-Version: 3.0.0\r\n"
            + $"X-Server-Version: 3.5.30\r\nX-Server-From: 1\r\n"
            + $"Content-Length: {8 + message.Length + 5000}\r\n\r\n"));
        var prefix = new byte[8];
        prefix[7] = (byte)message.Length;
        await client.GetStream().WriteAsync((byte[])[.. prefix, .. message, 1, 2, 3]);
        return client;
    }

    private static Message Message(ulong to, ulong term = 2, ulong index = 70) => new()
    {
        Type = MessageType.Snap,
        From = new MemberId(1),
        To = new MemberId(to),
        Term = new Term(term),
        Snapshot = new Snapshot(
            new SnapshotMetadata(
                new LogIndex(index), new Term(2), new ConfState { Voters = [new MemberId(1), new MemberId(2)] }),
            "{}"u8.ToArray()),
    };

    private static ValueTask<(MemberId Id, SnapshotDelivery Status)> NextReportAsync(TestPeer peer) =>
        peer.Host.SnapshotReports.Reader.ReadAsync(TestTimeout.Token());

    private OutgoingSnapshot Snapshot(ulong to, ulong term = 2) => new(Message(to, term), _backend.OpenImage());

    private long Length()
    {
        using var snapshot = _backend.OpenImage();
        return snapshot.LengthBytes;
    }
}
