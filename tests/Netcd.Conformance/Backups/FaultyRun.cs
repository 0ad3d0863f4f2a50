using System.Globalization;
using Netcd.Base;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Backups;

/// <summary>
/// Backs up a cluster under writes while the tool, the leader and the store fail. Then it restores random moments, and
/// compares them with a recorded model.
/// </summary>
internal sealed class FaultyRun(EtcdCluster cluster, BackupPlace place, ulong seed, ITestOutputHelper output)
{
    private const int Restores = 100;

    private static readonly TimeSpan Phase = TimeSpan.FromSeconds(2);

    // On a busy machine, the backup may receive a change this much later than the test reads it.
    private static readonly TimeSpan Lateness = TimeSpan.FromSeconds(3);

    private readonly Prng _random = new(seed);
    private readonly RecordedLoad _load = new(cluster, new Prng(seed + 1));
    private readonly List<(DateTimeOffset Time, long Revision, SortedDictionary<long, long> Leases)> _settled = [];

    private string Endpoints => string.Join(',', cluster.Members.Select(static member => member.ClientUrl));

    /// <param name="outage">Takes the store away while its argument runs.</param>
    /// <param name="outageTime">For how long.</param>
    public async Task RunAsync(Func<Func<Task>, Task> outage, TimeSpan outageTime)
    {
        await _load.RunAsync(Phase / 4);
        await using (var backup = place.Start(Endpoints, "--snapshot-interval=20s"))
        {
            await WorkAsync(backup);
            await _load.CompactAsync();

            // The backup reads from the first member.
            await cluster.MoveLeaderAsync(cluster.Members[0]);
            await Task.WhenAll(_load.RunAsync(Phase), KillSoonAsync(cluster.Members[0].KillAsync));
            await cluster.Members[0].StartAsync();
            await WorkAsync(backup);
            await outage(async () =>
            {
                await _load.RunAsync(outageTime);
                await Eventually.MatchesAsync(() => backup.MetricAsync("failures_total{source=\"store\"}"), static failures => failures > 0);
                await _load.CompactAsync();
            });
            await WorkAsync(backup);
            await Task.WhenAll(_load.RunAsync(Phase), KillSoonAsync(backup.Process.KillAsync));
            output.WriteLine(backup.Process.Log);
        }

        await using (var backup = place.Start(Endpoints))
        {
            await _load.RunAsync(Phase);
            await WorkAsync(backup);
            await backup.Process.KillAsync();
            output.WriteLine(backup.Process.Log);
        }

        // This is the only gap: the cluster forgets changes that no backup has seen.
        // A busy machine may write nothing in a given time, and a compaction keeps the last change.
        var goal = _load.Revision + 5;
        await Eventually.UntilAsync("too few changes", async () =>
        {
            await _load.RunAsync(Phase / 2);
            return _load.Revision >= goal;
        });
        await _load.CompactAsync();
        await using (var backup = place.Start(Endpoints))
        {
            await WorkAsync(backup);
            await backup.StopAsync();
            output.WriteLine(backup.Process.Log);
        }

        await CompareAsync();
    }

    private async Task KillSoonAsync(Func<Task> kill)
    {
        await Task.Delay(Phase / 2);
        await kill();
    }

    private async Task WorkAsync(RunningBackup backup)
    {
        await backup.CatchUpAsync();
        await _load.RunAsync(Phase);

        // Find a moment between two polls at which nothing changes, so that even the leases without keys are known.
        while (true)
        {
            var (leases, revision) = (await _load.LeasesAsync(), _load.Revision);
            var time = await backup.PassAsync("restorable", (await backup.CatchUpAsync()).AddMilliseconds(1));
            await backup.CatchUpAsync();
            if (leases.SequenceEqual(await _load.LeasesAsync()) && revision == _load.Revision)
            {
                _settled.Add((time, revision, leases));
                return;
            }
        }
    }

    private async Task CompareAsync()
    {
        await _load.RecordAsync();
        output.WriteLine((await place.CtlAsync("backup", "verify")).Success);
        var spans = await place.SpansAsync();
        Assert.Equal([1, 2], spans.Select(static span => span.Timeline));
        Assert.Equal(_settled[^1].Revision, spans[^1].Last);
        foreach (var (time, revision, leases) in _settled)
        {
            var (state, _) = await RestoreAsync($"--to-time={time:O}", startsServer: false);
            Assert.Equal(revision, state.Revision);
            Assert.Equal(leases, state.Leases);
        }

        for (var i = 0; i < Restores; i++)
        {
            var span = spans[_random.Percent(85) ? 0 : 1];
            if (i % 2 == 0)
            {
                var revision = span.First + _random.Next(0, (int)(span.Last - span.First));
                Assert.Equal(revision, (await RestoreAsync($"--to-revision={revision}", startsServer: i % 20 == 0)).State.Revision);
                continue;
            }

            var time = span.From + ((span.Until - span.From) * _random.Next(0, 1_000_000) / 1_000_000);
            var (state, messages) = await RestoreAsync($"--to-time={time:O}", startsServer: false);
            Assert.True(_load.States[state.Revision].NotBefore <= time, $"revision {state.Revision} is later than {time:O}");
            Assert.True(
                !_load.States.TryGetValue(state.Revision + 1, out var next) || next.NotAfter > time - Lateness
                || messages.Contains("not their times", StringComparison.Ordinal),
                $"revision {state.Revision + 1} was before {time:O}");
        }

        output.WriteLine(
            $"{Restores + _settled.Count} restores equal the model of {_load.Revision} revisions and {_load.Ttls.Count} leases");
    }

    private async Task<(RestoredState State, string Messages)> RestoreAsync(string moment, bool startsServer)
    {
        using var directory = new TemporaryDirectory();
        var run = await place.UtlAsync("restore", moment, "--bump-revision=0", $"--data-dir={directory.Path}");
        Assert.NotEmpty(run.Success);
        var state = RestoredState.Read(directory.Path);
        var expected = _load.States[state.Revision].Keys;
        Assert.Equal(expected, state.Keys);
        Assert.Subset(state.Leases.Keys.ToHashSet(), expected.Select(static key => key.Lease).Where(static id => id != 0).ToHashSet());
        var guessed = state.Leases.Count(lease => lease.Value != _load.Ttls[lease.Key]);
        Assert.True(
            guessed == 0 || run.Error.Contains(
                guessed.ToString(CultureInfo.InvariantCulture) + " of the leases had ended", StringComparison.Ordinal),
            $"{moment}: {guessed} leases have another time to live");
        if (startsServer)
        {
            await using var server = await EtcdServer.StartAsync(ServerKind.Go, directory.Path);
            using var client = new V3Client(server.ClientUrl);
            Assert.Equal(expected, (await client.EverythingAsync(state.Revision)).Kvs);
        }

        return (state, run.Error);
    }
}
