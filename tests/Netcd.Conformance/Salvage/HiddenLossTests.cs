using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc;
using Netcd.Grpc.Client;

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
    [InlineData(ServerKind.Netcd, "meta pages")]
    [InlineData(ServerKind.Go, "meta pages")]
    [InlineData(ServerKind.Go, "root")]
    public async Task Pages_of_a_lost_commit_show_that_the_log_was_longer(ServerKind kind, string lost)
    {
        using var member = new LoneMember(kind);
        await member.RunAsync(static client => LoneMember.FillAsync(client, "old", 30));
        var end = LogFile.Ends(member.Segment)[^1];

        // One request is in one commit, so the commit before it has nothing to show.
        await member.RunAsync(static client => client.PutAsync("old007", "newer"), "--backend-batch-interval=1h");
        FileDamage.Edit(member.Segment, bytes => bytes.AsSpan(end).Clear());
        if (lost == "root")
        {
            FileDamage.ZeroRoot(member.Database);
        }
        else
        {
            FileDamage.Edit(member.Database, static bytes => bytes.AsSpan(0, 2 * LogFile.BlockBytes).Clear());
        }

        var salvaged = await Salvaged.RunAsync(member.Data);
        await member.RunRestoredAsync(salvaged, kind, async client =>
        {
            var keys = (await client.EverythingAsync()).Kvs;
            Assert.Equal(30, keys.Count);
            Assert.True(keys[7].Value.ToStringUtf8() == "newer" || salvaged.Uncertain.ContainsKey("old007"), $"{salvaged}");
        });
        Assert.NotEqual("exact", salvaged.Result);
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
            await EtcdCluster.UntilAsync(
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

    [Theory]
    [InlineData("missing")]
    [InlineData("page")]
    public async Task A_write_that_the_member_once_refused_is_listed_and_spoils_no_later_update(string damage)
    {
        using var member = new LoneMember(ServerKind.Netcd);
        await member.RunAsync(async client =>
        {
            await client.PutAsync("alice", "balance=1000");
            await client.PutAsync("bob", "poor");
            await LoneMember.FillAsync(client, "old", 100);
        });
        FileDamage.Flip(member.Database, "balance=1000");
        Dictionary<string, string> before = [];
        await member.RunAsync(async client =>
        {
            var refusal = await Assert.ThrowsAsync<GrpcException>(() => ObjectWrites.PutIfAsync(client, "alice", "balance=1000", "bob", "rich"));
            Assert.Equal(StatusCode.DataLoss, refusal.Status.Code);
            await client.CompactAsync((await client.PutAsync("alice", "balance=2000")).Header.Revision, physical: true);
            await EtcdCluster.UntilAsync("the mark stays", () => Task.FromResult(!File.Exists(member.Data + "/member/damage")));
            var revision = 0L;
            foreach (var value in (string[])["1", "2", "3"])
            {
                revision = (await ObjectWrites.ChangeAsync(client, "pod", revision, value)).Header.Revision;
            }

            await client.DefragmentAsync();
            before = await Victim.ReadKeysAsync(client);
        });
        if (damage == "missing")
        {
            File.Delete(member.Database);
        }
        else
        {
            FileDamage.ZeroPagesWith(member.Database, "value of old050");
        }

        var salvaged = await Salvaged.RunAsync(member.Data);
        Assert.Equal("partial", salvaged.Result);
        await member.RunRestoredAsync(salvaged, ServerKind.Go, async client => Assert.Equal(
            damage == "missing" ? ["bob"] : [], (await Victim.ReadKeysAsync(client)).Except(before).Select(static one => one.Key)));
        Assert.Equal((103, damage == "missing"), ((int)salvaged.Report["keys"]!, salvaged.Uncertain.ContainsKey("bob")));
    }
}
