namespace Netcd.WebConsole.Tests;

public sealed class KeptAnswerTests
{
    [Fact]
    public async Task An_answer_is_kept_until_the_user_asks_a_restore_runs_or_others_push_it_out()
    {
        await using var console = await RunningConsole.StartAsync(allowsWrites: true);
        async Task<int> KeysAsync(string more = "") => (int)(await console.AskAsync($"space?prefix=/{more}"))["total"]!["keys"]!;
        await console.Client.Kv.PutAsync("/a", "");
        Assert.Equal(1, await KeysAsync());

        await console.Client.Kv.DeleteAsync("/a");
        Assert.Equal((1, 0, 0), (await KeysAsync(), await KeysAsync("&fresh=1"), await KeysAsync()));

        await console.AskAsync($"restore?key=/a&plan={(await console.AskAsync("restore-plan?key=/a"))["plan"]}", HttpMethod.Post);
        Assert.Equal(1, await KeysAsync());

        await console.Client.Kv.PutAsync("/b", "");
        for (var other = 0; other < 16; other++)
        {
            Assert.Equal((1, 0), (await KeysAsync(), await KeysAsync($"{other}")));
        }

        Assert.Equal(2, await KeysAsync());
    }

    [Fact]
    public async Task The_backup_and_the_cluster_keep_their_own_answers()
    {
        await using var console = await RunningConsole.StartAsync();
        await console.SnapshotAsync(isBackup: true);
        await console.Client.Kv.PutAsync("/a", "");
        Assert.Equal((1, 0), ((int)(await console.AskAsync("space"))["total"]!["keys"]!, (int)(await console.AskAsync("space?backup=1"))["total"]!["keys"]!));
    }

    [Fact]
    public async Task The_state_follows_each_compaction()
    {
        await using var console = await RunningConsole.StartAsync();
        for (var revision = 2; revision <= 9; revision++)
        {
            await console.Client.Kv.PutAsync("/a", $"{revision}");
        }

        foreach (var compacted in new[] { 2, 3, 7, 9 })
        {
            await console.Client.Kv.CompactAsync(compacted);
            Assert.Equal((compacted, compacted), ((int)(await console.AskAsync("state"))["oldest"]!, (int)(await console.AskAsync("state"))["oldest"]!));
        }
    }
}
