using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Salvage;

/// <summary>Logs that replay without an error, but do not give what the member had.</summary>
public sealed class HiddenLossTests
{
    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Blocks_of_zeros_that_begin_between_two_records_may_have_had_entries(ServerKind kind)
    {
        using var member = new LoneMember(kind);
        await member.RunAsync(async client =>
        {
            for (var count = 0; count % 100 > 0 || FindCut() == 0; count++)
            {
                await client.PutAsync($"key{count}", new string('v', count % 97));
            }
        });
        var cut = FindCut();
        FileDamage.Edit(member.Segment, bytes => bytes.AsSpan(cut).Clear());
        File.Delete(member.Database);

        var salvaged = await Salvaged.RunAsync(member.Data);
        Assert.Equal("unverified", salvaged.Result);
        Assert.Contains("ends just where a block", salvaged.Unverified, StringComparison.Ordinal);

        // The same entries with another end.
        File.Delete(salvaged.Snapshot);
        LogFile.AvoidEndOfBlock(member.Data);
        Assert.Equal("exact", (await Salvaged.RunAsync(member.Data)).Result);

        int FindCut() => LogFile.Ends(member.Segment).SkipLast(4).FirstOrDefault(static end => end % LogFile.BlockBytes == 0);
    }

    [Theory]
    [InlineData(ServerKind.Netcd, "meta pages", "unverified")]
    [InlineData(ServerKind.Go, "meta pages", "unverified")]
    [InlineData(ServerKind.Go, "root", "partial")]
    [InlineData(ServerKind.Go, "root, after a restore", "unverified")]
    [InlineData(ServerKind.Go, "root and a leaf, after a restore", "partial")]
    public async Task Pages_of_a_lost_commit_show_that_the_log_was_longer(ServerKind kind, string lost, string result)
    {
        using var member = new LoneMember(kind);
        await member.RunAsync(static client => LoneMember.FillAsync(client, "old", 60));
        if (lost.EndsWith("restore", StringComparison.Ordinal))
        {
            await member.ForgetLogAsync();
            await member.RunAsync(static client => client.PutAsync("old000", "restored"));
        }

        await DropEntriesAsync(member, static client => client.PutAsync("old007", "newer"));
        if (lost.Contains("leaf", StringComparison.Ordinal))
        {
            FileDamage.ZeroPagesWith(member.Database, "value of old025");
        }

        (lost == "meta pages" ? FileDamage.ZeroMetaPages : (Action<string>)FileDamage.ZeroRoot)(member.Database);
        var salvaged = await Salvaged.RunAsync(member.Data);
        Assert.Equal(result, salvaged.Result);
        if (lost.EndsWith("restore", StringComparison.Ordinal))
        {
            Assert.Contains("seem to be newer than the log", salvaged.Unverified, StringComparison.Ordinal);
            return;
        }

        await member.RunRestoredAsync(salvaged, kind, async client =>
        {
            var keys = (await client.EverythingAsync()).Kvs;
            Assert.Equal((60, lost == "root"), (keys.Count, salvaged.Uncertain.ContainsKey("old007")));
            Assert.Equal(lost != "root", keys[7].Value.ToStringUtf8() == "newer");
        });
    }

    [Theory]
    [InlineData(ServerKind.Netcd, false)]
    [InlineData(ServerKind.Go, false)]
    [InlineData(ServerKind.Go, true)]
    public async Task A_lost_commit_without_a_put_turns_no_authentication_off_silently(ServerKind kind, bool isRestored)
    {
        using var member = new LoneMember(kind);
        await member.RunAsync(static client => client.PutAsync("key", "value"));
        if (isRestored)
        {
            await member.ForgetLogAsync();
            await member.RunAsync(static client => client.PutAsync("key", "restored"));
        }

        await DropEntriesAsync(member, async _ =>
        {
            foreach (var line in (string[])["user add root:secret", "user grant-role root root", "auth enable"])
            {
                Assert.Equal(0, (await member.CtlAsync(line)).ExitCode);
            }
        });
        FileDamage.ZeroMetaPages(member.Database);
        var salvaged = await Salvaged.RunAsync(member.Data);
        Assert.NotEqual("exact", salvaged.Result);
        Assert.Equal(!isRestored, (bool)salvaged.Report["authentication"]!);
        Assert.Equal(isRestored, salvaged.Unverified.Contains("AUTHENTICATION IS OFF", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Records_of_the_cluster_from_before_a_restore_are_listed_and_prove_no_loss()
    {
        // Both go on from the same state. The pages of the one stand for free pages in the snapshot of the other.
        using var member = new LoneMember(ServerKind.Go);
        await member.RunAsync(static client => client.PutAsync("kept", "value"));
        File.Copy(member.Database, member.File("saved"));
        await member.RunAsync(static async client =>
        {
            await LoneMember.FillAsync(client, "ghost", 30);
            await client.DeleteAsync(new DeleteRangeRequest { Key = V3Client.Bytes("kept") });
            await LoneMember.FillAsync(client, "later", 100);
        });
        var foreign = await File.ReadAllBytesAsync(member.Database);
        File.Copy(member.File("saved"), member.Database, overwrite: true);
        await member.ForgetLogAsync();
        await member.RunAsync(static async client =>
        {
            await LoneMember.FillAsync(client, "new", 60);
            await client.DefragmentAsync();
        });
        await File.AppendAllBytesAsync(member.Database, FileDamage.LeavesOf(foreign, member.Database));
        File.Copy(member.Database, member.File("sound"));

        FileDamage.Edit(member.Database, static bytes => bytes.AsSpan(0, LogFile.BlockBytes).Clear());
        var salvaged = await Salvaged.RunAsync(member.Data);
        Assert.Equal(("unverified", 61), (salvaged.Result, (int)salvaged.Report["keys"]!));

        File.Delete(salvaged.Snapshot);
        File.Copy(member.File("sound"), member.Database, overwrite: true);
        FileDamage.ZeroPagesWith(member.Database, "value of new030");
        FileDamage.ZeroPagesWith(member.Database, "value of new015");
        salvaged = await Salvaged.RunAsync(member.Data);
        await member.RunRestoredAsync(salvaged, ServerKind.Go, async client =>
        {
            var (keys, listed) = ((await Victim.ReadKeysAsync(client)).Keys, salvaged.Uncertain);
            Assert.Contains(keys, static key => key.StartsWith("ghost", StringComparison.Ordinal));
            Assert.All(keys.Where(static key => key[0] != 'n'), key => Assert.Equal("revived", listed[key]));
            Assert.Equal("missing", listed["kept"]);
        });
    }

    [Theory]
    [InlineData(true, "unverified")]
    [InlineData(false, "exact")]
    public async Task Clients_that_see_unreached_revisions_show_a_database_from_before_the_log(bool isCopied, string result)
    {
        using var member = new LoneMember(ServerKind.Go);
        await member.RunAsync(static client => LoneMember.FillAsync(client, "old", 5));
        Directory.Delete(member.Data + (isCopied ? "/member/wal" : "/member"), recursive: true);

        await member.RunAsync(async client =>
        {
            // etcd answers no entry until its new log is as long as the old one.
            await Eventually.UntilAsync(
                "no write succeeds", async () => (await member.CtlAsync("del nothing --command-timeout=200ms")).ExitCode == 0);

            // In the new cluster, the client has its revision from the former one, and fails every time.
            var revision = 6L;
            foreach (var value in (string[])["1", "2", "3"])
            {
                var answer = await ObjectWrites.ChangeAsync(client, "old004", revision, value);
                Assert.Equal(isCopied, answer.Succeeded);
                revision = isCopied ? answer.Header.Revision : revision;
            }
        });
        File.Delete(member.Database);
        Assert.Equal(result, (await Salvaged.RunAsync(member.Data)).Result);
    }

    // The disk keeps the commit with these writes, but not their entries.
    private static async Task DropEntriesAsync(LoneMember member, Func<V3Client, Task> write)
    {
        var end = LogFile.Ends(member.Segment)[^1];
        await member.RunAsync(write, "--backend-batch-interval=1h");
        FileDamage.Edit(member.Segment, bytes => bytes.AsSpan(end).Clear());
    }
}
