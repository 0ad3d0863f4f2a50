using System.Text;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.TestKit;

namespace Netcd.Backup.Tests.Stores;

public sealed class S3LockTests
{
    private static readonly byte[] Rival = "rival\n0\n1\n"u8.ToArray();
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData("usual")]
    [InlineData("Ceph")]
    [InlineData("Object Lock")]
    [InlineData("no conditions")]
    [InlineData("no If-Match")]
    [InlineData("ignored conditions")]
    public async Task A_writer_takes_over_a_stale_lock_renews_it_and_releases_it(string kind)
    {
        await using var server = new S3StandIn { Rule = StandInStores.RuleOf(kind), Objects = { ["lock"] = Rival } };
        using var store = server.Open();
        await using (await store.LockAsync("next", TestTimeout.Token()))
        {
            var taken = server.Objects["lock"];
            await Eventually.TrueAsync(async () =>
            {
                await store.PutAsync("file", [1]);
                return server.Objects["lock"] != taken;
            });
            Assert.StartsWith("next\n", Encoding.UTF8.GetString(server.Objects["lock"]), StringComparison.Ordinal);
        }

        Assert.Equal(["file"], server.Objects.Keys);
    }

    [Theory]
    [InlineData("usual")]
    [InlineData("Ceph")]
    public async Task A_renewal_does_not_replace_a_lock_that_was_taken_just_before_it(string kind)
    {
        await using var server = new S3StandIn { Rule = StandInStores.RuleOf(kind) };
        var time = new ManualTime();
        using var store = server.Open(time);
        await using var held = await store.LockAsync("first", TestTimeout.Token());
        time.Suspend(Minute);
        await store.PutAsync("early", [1]);
        time.Suspend(Minute);
        server.Rule = (request, serve) =>
        {
            server.Objects["lock"] = request.Method == "PUT" ? Rival : server.Objects["lock"];
            return StandInStores.RuleOf(kind)(request, serve);
        };
        var lost = await Assert.ThrowsAsync<BackupException>(() => store.PutAsync("late", [1]));
        Assert.Contains("taken over s3://bucket: \"rival\"", lost.Message, StringComparison.Ordinal);
        Assert.Equal(Rival, server.Objects["lock"]);
        Assert.False(server.Objects.ContainsKey("late"));
    }

    [Theory]
    [InlineData("no conditions")]
    [InlineData("ignored conditions")]
    public async Task Without_conditions_a_new_writer_waits_for_the_write_of_a_rival(string kind)
    {
        var reads = 0;
        await using var server = new S3StandIn();
        server.Rule = (request, serve) =>
        {
            // The rival's write arrives after the first read that shows the own lock.
            var answer = StandInStores.RuleOf(kind)(request, serve);
            if (request.Method == "GET" && answer.Status == 200 && ++reads == 2)
            {
                server.Objects["lock"] = Rival;
                return serve(request);
            }

            return answer;
        };
        var time = new ManualTime();
        using var store = server.Open(time);
        var taking = store.LockAsync("second", TestTimeout.Token());
        await Eventually.MatchesAsync(() => Volatile.Read(ref reads), seen => seen > 0);
        await Task.Delay(100);
        Assert.False(taking.IsCompleted);
        await Eventually.TrueAsync(() =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return taking.IsCompleted;
        });
        Assert.Contains("\"rival\"", (await Assert.ThrowsAsync<BackupException>(() => taking)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_idle_writer_rewrites_the_lock_only_for_a_second_writer_which_is_refused()
    {
        await using var server = new S3StandIn();
        using var store = server.Open();
        await using var held = await store.LockAsync("first", TestTimeout.Token());
        await Eventually.MatchesAsync(() => server.Log.Count(static one => one.Request.Key == S3Lock.RequestName), seen => seen > 5);
        await held.ConfirmAsync(TestTimeout.Token());
        await store.PutAsync(BackupHead.FileName, Head(1));
        Assert.Equal(1, server.Writes("lock"));

        using var second = server.Open(TimeProvider.System);
        var refusal = await Assert.ThrowsAsync<BackupException>(() => second.LockAsync("second", TestTimeout.Token()));
        Assert.Contains("is writing to s3://bucket: \"first\"", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2, server.Writes("lock"));
        await store.PutAsync("file", [1]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_idle_writer_changes_nothing_after_an_early_release_took_over(bool hasEnded)
    {
        await using var server = new S3StandIn();
        var time = new ManualTime();
        using var store = server.Open(time);
        await using var held = await store.LockAsync("first", TestTimeout.Token());
        await store.PutAsync(BackupHead.FileName, Head(1));
        time.Suspend(TimeSpan.FromSeconds(10));
        (server.Objects["lock"], server.Objects[BackupHead.FileName]) = (Rival, Head(2));
        if (hasEnded)
        {
            server.Objects.TryRemove("lock", out _);
        }

        server.Log.Clear();
        await Assert.ThrowsAsync<BackupException>(() => store.PutAsync(BackupHead.FileName, Head(1)));
        await Assert.ThrowsAsync<BackupException>(() => store.PutAsync("file", [1]));
        await Assert.ThrowsAsync<BackupException>(() => store.DeleteAsync("file", TestTimeout.Token()));
        Assert.All(server.Log, static one => Assert.Equal("GET", one.Request.Method));
    }

    [Fact]
    public async Task A_writer_puts_back_a_lock_that_was_deleted_by_hand()
    {
        await using var server = new S3StandIn();
        var time = new ManualTime();
        using var store = server.Open(time);
        await using var held = await store.LockAsync("first", TestTimeout.Token());
        await store.PutAsync(BackupHead.FileName, Head(1));
        server.Objects.TryRemove("lock", out _);
        time.Suspend(Minute);
        await held.ConfirmAsync(TestTimeout.Token());
        Assert.True(server.Objects.ContainsKey("lock"));
    }

    [Fact]
    public async Task A_writer_has_the_lock_although_the_answer_to_its_write_was_lost()
    {
        await using var server = new S3StandIn();
        server.Rule = (request, serve) =>
            serve(request) is var answer && request.Method == "PUT" && answer.Status == 200 && server.Log.Count == 1
                ? S3Answer.Error(500, "InternalError")
                : answer;
        using var store = server.Open(new FastTime { MeasuresRealTime = true });
        await using var held = await store.LockAsync("first", TestTimeout.Token());
        Assert.Contains(server.Log, static one => one.Status == 500);
    }

    private static byte[] Head(long writer) => new BackupHead { Format = 1, Writer = writer }.Encode();
}
