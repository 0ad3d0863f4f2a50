using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Salvage;

/// <summary>Damages the files of real members by seed, salvages them, and compares a restored member with the original.</summary>
public sealed class SeededDamageTests(ITestOutputHelper output)
{
    // Without a checksum, these can change a record and leave its form.
    private static readonly string[] Silent = ["flipped bits", "swapped pages", "lost writes"];

    [Theory]
    [InlineData(ServerKind.Netcd, LogStart.Whole)]
    [InlineData(ServerKind.Netcd, LogStart.Purged)]
    [InlineData(ServerKind.Netcd, LogStart.Restored)]
    [InlineData(ServerKind.Go, LogStart.Whole)]
    [InlineData(ServerKind.Go, LogStart.Purged)]
    [InlineData(ServerKind.Go, LogStart.Restored)]
    public async Task Exact_is_exact_and_every_other_difference_is_told(ServerKind kind, LogStart start)
    {
        using var victim = await Victim.MakeAsync(kind, start);
        List<(string Result, int Saved)> outcomes = [];
        for (var seed = 0; seed < Counts.Read("NETCD_SALVAGES", 8); seed++)
        {
            outcomes.Add(await RunAsync(victim, seed));
        }

        foreach (var group in outcomes.GroupBy(static one => one.Result, StringComparer.Ordinal).OrderBy(static one => one.Key, StringComparer.Ordinal))
        {
            output.WriteLine($"total for {victim}: {group.Count()} {group.Key}, with {group.Sum(static one => one.Saved)} of {group.Count() * victim.Keys.Count} keys");
        }

        Assert.Contains(outcomes, one => one.Saved == victim.Keys.Count);
    }

    private static void CheckDifferences(Victim victim, Salvaged salvaged, Dictionary<string, string> keys, string[] kinds)
    {
        if (salvaged.Unverified.Contains("may be lost", StringComparison.Ordinal)
            || (kinds.Intersect(Silent, StringComparer.Ordinal).Any() && salvaged.Unverified.Contains("checksum", StringComparison.Ordinal)))
        {
            return;
        }

        var uncertain = salvaged.Uncertain;
        var wrong = keys.Where(one => victim.Keys.GetValueOrDefault(one.Key) != one.Value && !uncertain.ContainsKey(one.Key));
        Assert.Empty(wrong.Select(static one => one.Key));
        if (!salvaged.Lost.Contains("cannot be named", StringComparison.Ordinal) && !salvaged.Lost.Contains("nothing shows", StringComparison.Ordinal))
        {
            Assert.Empty(victim.Keys.Keys.Except(keys.Keys.Concat(uncertain.Keys), StringComparer.Ordinal));
        }
    }

    private async Task<(string Result, int Saved)> RunAsync(Victim victim, int seed)
    {
        using var root = new TemporaryDirectory();
        var data = await victim.CopyAsync(root);
        var random = new Random((seed * 100) + ((int)victim.Kind * 10) + (int)victim.Start);
        string[] ofDatabase = seed % 10 == 9 ? [] : [FileDamage.OfDatabase[seed % FileDamage.OfDatabase.Length]];
        string[] kinds = [.. ofDatabase, .. ofDatabase.Length == 0 || random.Next(4) == 0 ? random.GetItems(FileDamage.OfLog, 1) : []];
        kinds.ToList().ForEach(new FileDamage(victim, data, random).Apply);
        output.WriteLine($"seed {seed}: {string.Join(", ", kinds)}");
        var salvaged = await Salvaged.RunAsync(data);
        output.WriteLine($"  {salvaged}");

        // Both programs must take the snapshot, and serve it.
        var server = seed % 2 == 0 ? ServerKind.Go : ServerKind.Netcd;
        var isPasted = salvaged.Code != 0 && salvaged.Text("restore") is var command && !command.Contains("NAME", StringComparison.Ordinal);
        await (isPasted ? salvaged.RestoreAsync() : victim.RestoreAsync(server, salvaged.Snapshot, data + ".restored"));
        await using var member = await victim.StartAsync(server, data + ".restored");
        using var client = new V3Client(member.ClientUrl);
        var keys = await Victim.ReadKeysAsync(client);
        var saved = victim.Keys.Count(one => keys.GetValueOrDefault(one.Key) == one.Value);
        output.WriteLine($"  {salvaged.Result}: {saved} of {victim.Keys.Count} saved, {keys.Count - saved} wrong, {salvaged.Uncertain.Count} listed");
        if (salvaged.Code == 0)
        {
            Assert.Equal(victim.State, await ServedState.ReadAsync(client));
        }
        else
        {
            CheckDifferences(victim, salvaged, keys, kinds);
        }

        Assert.True((await client.PutAsync("next", "write")).Header.Revision > victim.State.Revision || !isPasted);
        return (salvaged.Result, saved);
    }
}
