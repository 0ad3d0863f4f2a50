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

    /// <summary>etcd 3.4 gives no hash of the revision at which it has compacted.</summary>
    [Fact]
    public async Task A_restore_across_a_seam_without_a_hash_warns()
    {
        using var directory = new TemporaryDirectory();
        var place = new BackupPlace(directory.File("backup"));
        await using var server = await EtcdServer.StartAsync(ServerKind.Go3423, directory.File("data"));
        using var client = new V3Client(server.ClientUrl);
        await client.PutAsync("k", "2");
        Assert.NotEmpty((await place.OnceAsync(server.ClientUrl)).Success);
        await client.CompactAsync(2, physical: true);
        await client.PutAsync("k", "3");
        await client.PutAsync("k", "4");
        Assert.NotEmpty((await place.OnceAsync(server.ClientUrl)).Success);
        Assert.Contains("is sound", (await place.CtlAsync("backup", "verify")).Success, StringComparison.Ordinal);
        Assert.Contains("without a hash", (await place.UtlAsync("get", "k", "--to-revision=3")).Error, StringComparison.Ordinal);
        Assert.Equal("", (await place.UtlAsync("get", "k")).Error);
    }
}
