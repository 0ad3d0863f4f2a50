using System.Text;
using System.Text.RegularExpressions;
using Netcd.Client;
using Netcd.TestKit;

namespace Netcd.Conformance.Setup;

/// <summary>Kills most members under load, and does what <c>etcdctl recover</c> says.</summary>
/// <param name="cluster">A cluster that is not started yet.</param>
/// <param name="size">3 or 5.</param>
/// <param name="isBestStopped">Whether the survivor with the best log is killed too, and keeps its disk.</param>
/// <param name="round">Selects the survivors, and whether etcdctl can read their files.</param>
internal sealed partial class LostQuorumRun(FolderCluster cluster, int size, bool isBestStopped, int round)
{
    private readonly string _names = "abcde"[..size];

    private string Survivors => new([.. Enumerable.Range(round, size / 2).Select(at => _names[at % size])]);

    private string Lost => new([.. _names.Except(Survivors)]);

    /// <summary>Returns a line with the counts.</summary>
    public async Task<string> RunAsync(bool addsBack)
    {
        await cluster.InitAsync(_names);
        var acknowledged = await LoseAsync();
        var held = Survivors.SelectMany(KeysOnDisk).Intersect(acknowledged.Keys).ToList();
        string[] sources = round % 2 == 1
            ? [.. Survivors.Select(name => $"--data-dir={cluster.DataDirectory(name)}")]
            : await ReportsAsync();
        await using var recover = cluster.Guide(["recover", "--yes", .. sources, .. addsBack ? [] : new[] { "--add=none" }]);
        await recover.WaitForAsync("You start ");
        var best = Chosen().Match(recover.Text).Groups[1].Value[0];
        await cluster.KillAsync(Survivors);
        await (round % 2 == 1 ? recover.WaitForAsync($"Start {best} now") : RecoverAsync(best));
        await cluster.StartAsync($"{best}");
        await recover.WaitForAsync("has a quorum again");

        await using var client = cluster.NewClient($"{best}");
        var found = await ClientLoad.ReadAsync(client);
        Assert.NotEmpty(held);
        Assert.All(held, key => Assert.Equal((key, acknowledged[key]), (key, found.GetValueOrDefault(key))));
        var stale = await Assert.ThrowsAnyAsync<EtcdException>(() => client.Kv.GetAsync("a", new GetOptions { Revision = acknowledged.Values.Max() }));
        Assert.Contains("compacted", stale.Message, StringComparison.Ordinal);
        if (addsBack)
        {
            await AddBackAsync(recover, best, client, found);
        }

        await recover.FinishAsync("The recovery is finished.");
        return $"{acknowledged.Count} acknowledged, {held.Count} of them on a survivor, {found.Count} recovered from {best}";
    }

    private async Task<Dictionary<string, long>> LoseAsync()
    {
        await using var load = new ClientLoad(cluster.NewClient(_names), writers: 32, TimeSpan.Zero);
        await load.WaitForWritesAsync(300 + (37 * round));

        // The second survivor falls behind, and runs again when the others are gone.
        var behind = isBestStopped ? Survivors[1..] : "";
        await cluster.KillAsync(behind);
        await load.WaitForWritesAsync(100);
        await cluster.KillAsync(Lost + (isBestStopped ? Survivors[..1] : ""));
        foreach (var name in behind)
        {
            await cluster.LaunchAsync(name);
        }

        await load.DisposeAsync();
        return new Dictionary<string, long>(load.Acknowledged, StringComparer.Ordinal);
    }

    // Running members of netcd tell where their logs end, and a single survivor needs no comparison.
    private async Task<string[]> ReportsAsync()
    {
        var first = await cluster.CtlAsync("recover");
        Assert.Equal(1, first.ExitCode);
        if (!isBestStopped && first.Error.Contains("add --yes", StringComparison.Ordinal))
        {
            return [];
        }

        Assert.Contains("--survivor", first.Error, StringComparison.Ordinal);
        return await Task.WhenAll(Survivors.Select(async name => Report().Match((await cluster.RecoverAsync(name)).Output).Value));
    }

    private async Task RecoverAsync(char best) => _ = (await cluster.RecoverAsync(best, "--yes")).Success;

    private async Task AddBackAsync(GuidedCommand recover, char best, EtcdClient client, Dictionary<string, long> found)
    {
        // Together, the lost members would have a quorum of the old cluster.
        var term = (await client.Maintenance.StatusAsync()).RaftTerm;
        foreach (var name in Lost)
        {
            await cluster.LaunchAsync(name);
        }

        await Task.WhenAll(Lost.Select(name => cluster[name].WaitForExitAsync()));
        Assert.All(Lost, name => Assert.Contains("removed", cluster[name].Log, StringComparison.Ordinal));
        Assert.Equal(term, (await client.Maintenance.StatusAsync()).RaftTerm);
        for (var added = 0; added < size - 1; added++)
        {
            await Eventually.UntilAsync($"nothing to start:\n{recover}", () => Task.FromResult(Asked().Count(Seen.Note(recover.Text)) > added));
            await cluster.StartWhenAskedAsync(recover, Asked().Matches(recover.Text)[added].Groups[1].Value[0]);
        }

        await recover.WaitForAsync($"The cluster has {size} voters.");
        await cluster.WaitHealthyAsync(_names);
        foreach (var name in _names.Except([best]))
        {
            await using var other = cluster.NewClient($"{name}");
            Assert.Equal(found, await ClientLoad.ReadAsync(other));
        }
    }

    // It searches the bytes, and so shares no code with the recovery.
    private IEnumerable<string> KeysOnDisk(char name) =>
        Directory.GetFiles($"{cluster.DataDirectory(name)}/member/wal", "*.wal").SelectMany(file =>
        {
            using var bytes = new MemoryStream();
            using var source = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            source.CopyTo(bytes);
            return Key().Matches(Encoding.Latin1.GetString(bytes.GetBuffer().AsSpan(0, (int)bytes.Length).TrimEnd((byte)0))).Select(key => key.Value);
        });

    [GeneratedRegex(@"load/\d{8}")]
    private static partial Regex Key();

    [GeneratedRegex(@"You start (\w)\.")]
    private static partial Regex Chosen();

    [GeneratedRegex(@"aside\. Start (\w) now")]
    private static partial Regex Asked();

    [GeneratedRegex(@"--survivor=\S+")]
    private static partial Regex Report();
}
