using System.Net;
using System.Net.Sockets;
using Netcd.Backup.Format;
using Netcd.Client;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Recording.Tests;

public sealed class CatchUpTests
{
    /// <summary>The message takes at least 4 seconds, which is a minute on the recorder's clock.</summary>
    [Fact]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public async Task A_message_that_takes_a_minute_is_no_stall()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var place = new RecordedPlace { Clock = new ShiftedClock { Stretch = 15 } };
        await place.OnceAsync(cluster.Client);
        await cluster.Client.Kv.PutAsync("k", new string('x', 400 * 1024));
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        using var stop = new CancellationTokenSource();
        listener.Start();
        var relay = RelayAsync(listener, new Uri(cluster.Endpoints[0]).Port, stop.Token);
        try
        {
            await using var slow = new EtcdClient($"http://{listener.LocalEndpoint}");
            await place.OnceAsync(slow);
        }
        finally
        {
            await stop.CancelAsync();
            await relay.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        Assert.Equal(400 * 1024, (await place.RestoreAsync())["k"].Length);
    }

    [Fact]
    public async Task A_backup_of_an_early_release_is_continued_and_gets_proofs()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var place = new RecordedPlace();
        await cluster.Client.Kv.PutAsync("k", "2");
        await place.OnceAsync(cluster.Client, new() { HashInterval = TimeSpan.Zero });
        await AgeSegmentsAsync(place);
        await cluster.Client.Kv.PutAsync("k", "3");
        await cluster.Client.Kv.PutAsync("k", "4");
        await place.OnceAsync(cluster.Client);
        var verdict = await place.VerifyAsync(restores: true);
        Assert.Empty(verdict.Problems);
        Assert.Equal((2, 4), (Assert.Single(verdict.Spans).First.Revision, verdict.Spans[0].Last.Revision));
        Assert.Equal(new(Restored: 2, Matched: 2, Unproven: 0), verdict.Trial);
        var between = await place.RestoreAsync(new(Revision: 3));
        Assert.Equal(("3", ""), (between["k"], between.Warnings));
    }

    private static async Task AgeSegmentsAsync(RecordedPlace place)
    {
        using var archive = await place.OpenAsync();
        SegmentLink? previous = null;
        await foreach (var (file, records) in archive.ReadAsync(archive.Catalog.Segments, CancellationToken.None))
        {
            var early = SegmentFile.Seal(file.Name, previous, file.Header.Position with { Access = null, Snapshot = null }, records.Span, []);
            await File.WriteAllBytesAsync(place.PathOf(file.Name), early.Content);
            previous = early.Link();
        }

        File.Delete(place.PathOf(BackupHead.FileName));
    }

    private static async Task RelayAsync(TcpListener listener, int port, CancellationToken stop)
    {
        using var near = await listener.AcceptTcpClientAsync(stop);
        using var far = new TcpClient();
        await far.ConnectAsync(IPAddress.Loopback, port, stop);
        var requests = near.GetStream().CopyToAsync(far.GetStream(), stop);
        var buffer = new byte[1024];
        while (!requests.IsCompleted && await far.GetStream().ReadAsync(buffer, stop) is > 0 and var count)
        {
            await near.GetStream().WriteAsync(buffer.AsMemory(0, count), stop);
            await Task.Delay(10, stop);
        }
    }
}
