using System.Text.Json;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Backups;

/// <summary>Trial restores give the hashes that real members gave, whatever these had compacted.</summary>
public sealed class ProofTests
{
    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Go3516)]
    [InlineData(ServerKind.Go3423)]
    public async Task Each_hash_of_a_member_is_matched_also_after_a_restore(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        var place = new BackupPlace(directory.File("backup"));
        await WorkAsync(directory.File("first"));
        Assert.NotEmpty((await place.UtlAsync("restore", $"--data-dir={directory.File("second")}")).Success);
        await WorkAsync(directory.File("second"));
        using var verdict = JsonDocument.Parse((await place.CtlAsync("backup", "verify", "--restore", "-w", "json")).Success);
        Assert.Equal(0, verdict.RootElement.GetProperty("unprovenSnapshots").GetInt32());
        Assert.InRange(verdict.RootElement.GetProperty("matchedHashes").GetInt32(), 8, 14);
        Assert.Equal([1, 2], (await place.SpansAsync()).Select(static span => span.Timeline));

        // The restored cluster has another ID, but needs no choice.
        var newest = await place.UtlAsync("get", "kept");
        Assert.Equal("kept\n3\n", newest.Success);
        Assert.Contains("more than one cluster", newest.Error, StringComparison.Ordinal);

        async Task WorkAsync(string data)
        {
            await using var server = await EtcdServer.StartAsync(kind, data);
            using var client = new V3Client(server.ClientUrl);
            await client.PutAsync("untouched", "v");
            var deletion = 0L;
            for (var round = 0; round < 4; round++)
            {
                // The compaction falls on a deletion, before it, and at a revision whose key changes later.
                if (round > 0)
                {
                    await client.CompactAsync(deletion - round + 1, physical: true);
                }

                await client.PutAsync("kept", $"{round}");
                await client.PutAsync("gone", "v");
                deletion = (await client.DeleteAsync("gone")).Header.Revision;
                await client.PutAsync($"last-{round}", "v");
                Assert.NotEmpty((await place.OnceAsync(server.ClientUrl)).Success);
            }
        }
    }
}
