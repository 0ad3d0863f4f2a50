using Netcd.Conformance.Infrastructure;
using Netcd.Grpc;
using Netcd.Grpc.Client;
using Netcd.TestKit;

namespace Netcd.Conformance.Salvage;

/// <summary>The log has a transaction that the member has refused, because it compared a damaged value.</summary>
public sealed class RefusedWriteTests : IDisposable
{
    private readonly LoneMember _member = new(ServerKind.Netcd);
    private Dictionary<string, string> _before = [];

    [Theory]
    [InlineData("database", true)]
    [InlineData("database after a recovery", true)]
    [InlineData("value of old050", false)]
    public async Task Once_the_mark_has_forgotten_it_its_key_is_right_or_listed_and_later_updates_are_right(string lost, bool isGuessed)
    {
        await RefuseAsync(forgets: true);
        if (lost.EndsWith("recovery", StringComparison.Ordinal))
        {
            await _member.RunAsync(async _ => Assert.Equal(0, (await _member.CtlAsync($"member add m2 --peer-urls=http://127.0.0.1:{FreePorts.Take()}")).ExitCode));
            _ = (await ProcessRunner.RunAsync(Programs.NetcdUtl, ["recover", $"--data-dir={_member.Data}", "--yes"])).Success;
            Directory.Move(_member.Data, _member.File("recovered"));
            Directory.Move(_member.File("recovered/before-recover-1"), _member.Data);
        }

        if (isGuessed)
        {
            File.Delete(_member.Database);
        }
        else
        {
            FileDamage.ZeroPagesWith(_member.Database, lost);
        }

        await CheckAsync("partial", isGuessed);
    }

    [Theory]
    [InlineData(false, "exact")]
    [InlineData(true, "partial")]
    public async Task The_replay_refuses_it_too_unless_the_mark_is_damaged(bool isDamaged, string result)
    {
        await RefuseAsync(forgets: false);
        File.Delete(_member.Database);
        if (isDamaged)
        {
            FileDamage.Flip(_member.Data + "/member/damage", "refused");
        }

        await CheckAsync(result, isGuessed: isDamaged);
    }

    [Fact]
    public async Task Lost_users_still_come_from_the_log()
    {
        await RefuseAsync(forgets: true);
        await _member.RunAsync(async _ =>
        {
            foreach (var line in Enumerable.Range(0, 20).Select(static user => $"user add u{user}:secret")
                .Concat(["user add root:secret", "user grant-role root root", "auth enable", "--user=root:secret defrag"]))
            {
                Assert.Equal(0, (await _member.CtlAsync(line)).ExitCode);
            }
        }, "--bcrypt-cost=4");
        FileDamage.ZeroPagesWith(_member.Database, "$2a$");
        var salvaged = await Salvaged.RunAsync(_member.Data);
        Assert.Equal(("partial", true), (salvaged.Result, (bool)salvaged.Report["authentication"]!));
    }

    [Fact]
    public async Task The_range_of_an_earlier_log_does_not_count()
    {
        await _member.RunAsync(static client => client.PutAsync("key", "value"));
        await File.WriteAllBytesAsync(_member.Data + "/member/refused-0000000000000100-0000000000000100", []);
        Assert.Equal("exact", (await Salvaged.RunAsync(_member.Data)).Result);
    }

    public void Dispose() => _member.Dispose();

    private async Task RefuseAsync(bool forgets)
    {
        await _member.RunAsync(async client =>
        {
            await client.PutAsync("alice", "balance=1000");
            await client.PutAsync("bob", "poor");
            await LoneMember.FillAsync(client, "old", 100);
        });
        FileDamage.Flip(_member.Database, "balance=1000");
        await _member.RunAsync(async client =>
        {
            var refusal = await Assert.ThrowsAsync<GrpcException>(() => ObjectWrites.PutIfAsync(client, "alice", "balance=1000", "bob", "rich"));
            Assert.Equal(StatusCode.DataLoss, refusal.Status.Code);
            var revision = (await client.PutAsync("alice", "balance=2000")).Header.Revision;
            if (forgets)
            {
                await client.CompactAsync(revision, physical: true);
                await Eventually.UntilAsync("the mark stays", () => Task.FromResult(!File.Exists(_member.Data + "/member/damage")));
            }

            revision = 0;
            foreach (var value in (string[])["1", "2", "3"])
            {
                revision = (await ObjectWrites.ChangeAsync(client, "pod", revision, value)).Header.Revision;
            }

            // Otherwise the previous commit may still be whole.
            await (forgets ? client.DefragmentAsync() : Task.CompletedTask);
            _before = await Victim.ReadKeysAsync(client);
        });
    }

    private async Task CheckAsync(string result, bool isGuessed)
    {
        var salvaged = await Salvaged.RunAsync(_member.Data);
        Assert.Equal((result, _before.Count, isGuessed), (salvaged.Result, (int)salvaged.Report["keys"]!, salvaged.Uncertain.ContainsKey("bob")));
        await _member.RunRestoredAsync(salvaged, ServerKind.Go, async client => Assert.Equal(
            isGuessed ? ["bob"] : [], (await Victim.ReadKeysAsync(client)).Except(_before).Select(static one => one.Key)));
    }
}
