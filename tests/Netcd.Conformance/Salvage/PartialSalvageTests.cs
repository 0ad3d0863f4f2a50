using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;

namespace Netcd.Conformance.Salvage;

/// <summary>What a salvage must not get wrong when something is lost.</summary>
public sealed class PartialSalvageTests
{
    private const string Pod = "/registry/pods/default/web";

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Updates_after_a_lost_entry_take_the_branch_that_they_took(ServerKind kind)
    {
        using var member = new LoneMember(kind);
        await member.RunAsync(static async client =>
        {
            var first = (await ObjectWrites.ChangeAsync(client, Pod, 0, "first")).Header.Revision;
            var lost = (await ObjectWrites.ChangeAsync(client, Pod, first, "this entry is lost")).Header.Revision;
            var third = (await ObjectWrites.ChangeAsync(client, Pod, lost, "third")).Header.Revision;
            await ObjectWrites.ChangeAsync(client, Pod, third, "last");
            Assert.False((await ObjectWrites.ChangeAsync(client, Pod, third, "conflict")).Succeeded);
            var gone = (await ObjectWrites.ChangeAsync(client, "/registry/secrets/default/gone", 0, "secret")).Header.Revision;
            await ObjectWrites.ChangeAsync(client, "/registry/secrets/default/gone", gone, value: null);
            Assert.False((await ObjectWrites.ChangeAsync(client, "/registry/secrets/default/gone", gone, "too late")).Succeeded);
        });
        File.Delete(member.Database);
        FileDamage.Flip(member.Segment, "this entry is lost");

        var run = await Salvaged.TryAsync(member.Data);
        Assert.Equal(3, run.ExitCode);
        Assert.Matches($@"(?s)^Result: partial\..*revisions after 2\s.*\n1 +pods +guessed.*guessed ""{Pod}""", run.Output);
        Assert.Equal($"{Pod}\nlast\n", (await ProcessRunner.RunAsync(Programs.NetcdUtl, ["get", "/", "--prefix", $"--from={member.Data}.db"])).Success);
    }

    [Theory]
    [InlineData(ServerKind.Netcd, true)]
    [InlineData(ServerKind.Go, true)]
    [InlineData(ServerKind.Netcd, false)]
    [InlineData(ServerKind.Go, false)]
    public async Task A_key_whose_tombstone_is_lost_is_deleted_by_the_log_or_else_listed(ServerKind kind, bool logHasDeletion)
    {
        using var member = new LoneMember(kind);
        await member.RunAsync(static client => LoneMember.FillAsync(client, "early", 100));
        await member.ForgetLogAsync();
        await member.RunAsync(static async client =>
        {
            await LoneMember.FillAsync(client, "before", 50);
            await client.TxnAsync(new TxnRequest
            {
                Success =
                {
                    new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = V3Client.Bytes("early007") } },
                    new RequestOp { RequestPut = new PutRequest { Key = V3Client.Bytes("marker"), Value = V3Client.Bytes("beside the tombstone") } },
                },
            });
            await LoneMember.FillAsync(client, "late", 50);

            // Otherwise the previous commit may still be whole.
            await client.DefragmentAsync();
        });
        if (!logHasDeletion)
        {
            // This fails, and so must not pass for the write of the key's record.
            await member.ForgetLogAsync();
            await member.RunAsync(static client => ObjectWrites.ChangeAsync(client, "early001", 0, $"value of early001 {new string('v', 200)}"));
        }

        FileDamage.ZeroPagesWith(member.Database, "t\n\bearly007");
        var salvaged = await Salvaged.RunAsync(member.Data);
        Assert.Equal(logHasDeletion ? "missing" : "outdated", salvaged.Uncertain["early007"]);
        Assert.Equal(logHasDeletion, !salvaged.Uncertain.ContainsKey("early008"));
        Assert.DoesNotContain("late049", salvaged.Uncertain);
        await member.RunRestoredAsync(salvaged, ServerKind.Go, async client =>
        {
            var keys = await Victim.ReadKeysAsync(client);
            Assert.Equal(!logHasDeletion, keys.ContainsKey("early007"));
            Assert.True(!logHasDeletion || keys.Count == 200, $"{keys.Count} keys");
        });
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Free_pages_revive_no_deleted_key_without_saying_so(ServerKind kind)
    {
        using var member = new LoneMember(kind);
        await member.RunAsync(static client => LoneMember.FillAsync(client, "key", 300));
        await member.RunAsync(static async client =>
        {
            var deleted = await client.DeleteAsync(new DeleteRangeRequest { Key = V3Client.Bytes("key100"), RangeEnd = V3Client.Bytes("key200") });
            await client.CompactAsync((await client.PutAsync("last", $"{deleted.Deleted}")).Header.Revision, physical: true);
        });
        Directory.Delete(member.Data + "/member/wal", recursive: true);
        FileDamage.ZeroPagesWith(member.Database, "consistent_index");

        var salvaged = await Salvaged.RunAsync(member.Data);
        var keys = (await ProcessRunner.RunAsync(Programs.NetcdUtl, ["get", "key", "--prefix", "--keys-only", $"--from={salvaged.Snapshot}"])).Success
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).ToLookup(static key => key.StartsWith("key1", StringComparison.Ordinal));
        var uncertain = salvaged.Uncertain;
        Assert.Equal(200, keys[false].Count());
        Assert.Contains("AUTHENTICATION IS OFF", salvaged.Unverified, StringComparison.Ordinal);
        Assert.All(keys[true], key => Assert.Equal("revived", uncertain[key]));
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Lost_users_turn_authentication_off_only_on_request(ServerKind kind)
    {
        using var member = await WithUsersAsync(kind);
        File.Delete(member.Database);

        var refused = await Salvaged.TryAsync(member.Data);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("--disable-auth", refused.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(member.File(""), "data.db*"));
        var salvaged = await Salvaged.RunAsync(member.Data, "--disable-auth");
        Assert.Contains("AUTHENTICATION IS OFF", salvaged.Lost, StringComparison.Ordinal);
        await member.RunRestoredAsync(salvaged, kind, static async client => Assert.Equal(["allowed"], (await Victim.ReadKeysAsync(client)).Keys));
    }

    [Theory]
    [InlineData(ServerKind.Netcd, "authEnabled")]
    [InlineData(ServerKind.Go, "authEnabled")]
    [InlineData(ServerKind.Go, null)]
    public async Task Authentication_stays_on_and_refused_requests_stay_refused(ServerKind kind, string? flipped)
    {
        using var member = await WithUsersAsync(kind);
        if (flipped is null)
        {
            File.Copy(member.File("earlier"), member.Database, overwrite: true);
            FileDamage.Flip(member.Segment, "allowed");
        }
        else
        {
            FileDamage.Flip(member.Database, flipped);
        }

        var salvaged = await Salvaged.RunAsync(member.Data);
        Assert.Equal(("partial", true), (salvaged.Result, (bool)salvaged.Report["authentication"]!));
        await member.RunRestoredAsync(salvaged, kind, async _ =>
        {
            Assert.NotEqual(0, (await member.CtlAsync("get allowed")).ExitCode);
            Assert.NotEqual(0, (await member.CtlAsync("--user=guest:pw get allowed")).ExitCode);
            Assert.Equal("", (await member.CtlAsync("--user=root:pw get denied")).Success);
        });
    }

    // The users are older than the log, which has a write of root, and requests that were refused.
    private static async Task<LoneMember> WithUsersAsync(ServerKind kind)
    {
        var member = new LoneMember(kind);
        await member.RunAsync(
            async client =>
            {
                foreach (var line in (string[])["user add root:pw", "user add guest:pw", "auth enable"])
                {
                    _ = (await member.CtlAsync(line)).Success;
                }
            },
            "--bcrypt-cost=4");
        await member.ForgetLogAsync();
        File.Copy(member.Database, member.File("earlier"));
        await member.RunAsync(async client =>
        {
            _ = (await member.CtlAsync("--user=root:pw put allowed v")).Success;
            foreach (var line in (string[])["put denied v", "--user=guest:pw user grant-role guest root", "--user=guest:pw auth disable"])
            {
                Assert.NotEqual(0, (await member.CtlAsync(line)).ExitCode);
            }
        });
        return member;
    }
}
