using Netcd.Backup;
using Netcd.Backup.Age;

namespace Netcd.Recording.Tests;

/// <summary>A cluster goes back to a copy of its data, and then reaches the same revision with the same last write.</summary>
public sealed class RollbackTests
{
    private static readonly RecorderOptions Quick = new() { DelayMax = TimeSpan.FromMilliseconds(20) };

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true,  false)]
    [InlineData(true,  true)]
    public async Task A_rollback_begins_a_timeline_and_a_restart_does_not(bool isEncrypted, bool endsWithoutHash)
    {
        await using var cluster = await RevertibleCluster.StartAsync();
        using var place = new RecordedPlace { Identities = isEncrypted ? [AgeIdentity.Generate()] : [] };
        await RollOutAsync(cluster, "first");
        await place.OnceAsync(cluster.Client);
        await cluster.SaveAsync();
        await RollOutAsync(cluster, "wrong");
        await (endsWithoutHash ? RunUntilAsync(place, cluster, 5, Quick) : place.OnceAsync(cluster.Client));
        await cluster.RestartAsync();
        await RunUntilAsync(place, cluster, 5, Quick);
        Assert.Single((await place.ListAsync()).Snapshots);

        await cluster.RollBackAsync();
        await RollOutAsync(cluster, "right");
        await place.OnceAsync(cluster.Client);
        Assert.Contains(endsWithoutHash ? "revisions after 3 have changed" : "hash of revision 5 has changed", place.Log, StringComparison.Ordinal);
        Assert.Equal("right", (await place.RestoreAsync())["host"]);
        Assert.Equal("wrong", (await place.RestoreAsync(new(Timeline: 1)))["host"]);
        var verdict = await place.VerifyAsync(restores: true);
        Assert.Empty(verdict.Problems);
        Assert.Equal(new(Restored: 2, Matched: endsWithoutHash ? 2 : 3, Unproven: 0), verdict.Trial);
    }

    [Theory]
    [InlineData("compacted", true)]
    [InlineData("compacted", false)]
    [InlineData("too long",  true)]
    [InlineData("too long",  false)]
    public async Task Without_a_hash_to_compare_a_snapshot_follows_and_restores_before_it_are_checked(string cause, bool rollsBack)
    {
        await using var cluster = await RevertibleCluster.StartAsync();
        using var place = new RecordedPlace();
        await RollOutAsync(cluster, "first");
        await place.OnceAsync(cluster.Client);
        await cluster.SaveAsync();
        await RollOutAsync(cluster, "wrong");
        await RunUntilAsync(place, cluster, 5, cause == "too long" ? Quick with { RereadBytesMax = 3000, HashInterval = TimeSpan.Zero } : Quick);
        if (rollsBack)
        {
            await cluster.RollBackAsync();
            await RollOutAsync(cluster, "right");
        }

        if (cause == "compacted")
        {
            await cluster.Client.Kv.CompactAsync(4);
        }

        await cluster.Client.Kv.PutAsync("later", "6");
        await cluster.Client.Kv.PutAsync("later", "7");
        await place.OnceAsync(cluster.Client);
        Assert.Equal(rollsBack ? "right" : "wrong", (await place.RestoreAsync())["host"]);
        var verdict = await place.VerifyAsync(restores: true);
        if (!rollsBack)
        {
            Assert.Empty(verdict.Problems);
            Assert.Equal("6", (await place.RestoreAsync(new(Revision: 6)))["later"]);
            return;
        }

        Assert.Contains("at revision 5, the cluster had another hash", Assert.Single(verdict.Problems).Problem, StringComparison.Ordinal);
        Assert.Equal(verdict.Problems, (await place.VerifyAsync()).Problems);
        Assert.Equal([(3, 3), (7, 7)], verdict.Spans.Select(static span => ((int)span.First.Revision, (int)span.Last.Revision)));
        var refusal = await Assert.ThrowsAsync<BackupException>(() => place.RestoreAsync(new(Revision: 6)));
        Assert.Contains("--skip-hash-check", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("mixes the two", (await place.RestoreAsync(new(Revision: 6), skipsHashes: true)).Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rollback_to_before_a_compaction_begins_a_timeline()
    {
        await using var cluster = await RevertibleCluster.StartAsync();
        using var place = new RecordedPlace();
        await RollOutAsync(cluster, "first");
        await cluster.SaveAsync();
        await RollOutAsync(cluster, "wrong");
        await cluster.Client.Kv.CompactAsync(3);
        await place.OnceAsync(cluster.Client);
        await cluster.RollBackAsync();
        await RollOutAsync(cluster, "right");
        await place.OnceAsync(cluster.Client);
        Assert.Contains("no longer has its compaction at revision 3", place.Log, StringComparison.Ordinal);
        Assert.Equal([1, 2], (await place.ListAsync()).Spans.Select(static span => span.Timeline));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Without_an_earlier_hash_the_compaction_in_the_snapshot_shows_a_rollback(bool rollsBack)
    {
        await using var cluster = await RevertibleCluster.StartAsync();
        using var place = new RecordedPlace();
        await RollOutAsync(cluster, "first");
        await cluster.SaveAsync();
        await RollOutAsync(cluster, "wrong");
        await cluster.Client.Kv.CompactAsync(5, new() { IsPhysical = true });
        await place.OnceAsync(cluster.Client, new() { HashInterval = TimeSpan.Zero });
        if (rollsBack)
        {
            await cluster.RollBackAsync();
            await RollOutAsync(cluster, "right");
        }

        await cluster.Client.Kv.PutAsync("later", "6");
        await cluster.Client.Kv.PutAsync("later", "7");
        await place.OnceAsync(cluster.Client);
        Assert.Equal(rollsBack, await Record.ExceptionAsync(() => place.RestoreAsync(new(Revision: 6))) is BackupException);
        Assert.Equal(rollsBack, (await place.VerifyAsync()).Problems.Count > 0);
    }

    [Fact]
    public async Task A_cached_hash_of_changes_that_are_compacted_leads_to_a_seam()
    {
        await using var cluster = await RevertibleCluster.StartAsync();
        using var place = new RecordedPlace();
        await RollOutAsync(cluster, "first");
        await place.OnceAsync(cluster.Client);
        await RollOutAsync(cluster, "second");
        await RollOutAsync(cluster, "third");
        await RunUntilAsync(place, cluster, 7, Quick);
        foreach (var revision in new[] { 3, 6 })
        {
            await cluster.Client.Kv.CompactAsync(revision, new() { IsPhysical = true });
        }

        await RollOutAsync(cluster, "fourth");
        await place.OnceAsync(cluster.Client);
        Assert.Contains("compacted the changes to compare", place.Log, StringComparison.Ordinal);
        var verdict = await place.VerifyAsync(restores: true);
        Assert.Equal((0, 9), (verdict.Problems.Count, Assert.Single(verdict.Spans).Last.Revision));
    }

    [Fact]
    public async Task Other_users_under_the_same_revision_lead_to_a_snapshot()
    {
        await using var cluster = await RevertibleCluster.StartAsync();
        using var place = new RecordedPlace();
        await cluster.SaveAsync();
        await cluster.Client.Auth.UserAddAsync("wrong", "password");
        await place.OnceAsync(cluster.Client);
        await cluster.RollBackAsync();
        await cluster.Client.Auth.UserAddAsync("right", "password");
        await place.OnceAsync(cluster.Client);
        Assert.Equal(["right"], (await place.RestoreAsync()).Users);
    }

    private static async Task RollOutAsync(RevertibleCluster cluster, string host)
    {
        await cluster.Client.Kv.PutAsync("host", host);
        await cluster.Client.Kv.PutAsync("rollout", "done");
    }

    private static async Task RunUntilAsync(RecordedPlace place, RevertibleCluster cluster, long revision, RecorderOptions options)
    {
        using var stop = new CancellationTokenSource();
        var start = place.Clock.GetUtcNow();
        var running = place.RunAsync(cluster.Client, options, stop.Token);
        await place.UntilAsync(() => place.Report.Metrics.Restorable is var end && end.Revision == revision && end.Time > start);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }
}
