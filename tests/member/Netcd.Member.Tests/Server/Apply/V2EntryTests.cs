using Netcd.Base.Records;
using Netcd.State.Machine.Apply;
using Netcd.TestKit.Disk;
using Netcd.Wal;

namespace Netcd.Server.Tests.Apply;

/// <summary>Entries that etcd members up to 3.5 write for clients of the version 2 API.</summary>
public sealed class V2EntryTests
{
    private const string Log = "/data/member/wal";

    [Theory]
    [InlineData("QGET",   "/")]
    [InlineData("SYNC",   "")]
    [InlineData("PUT",    "/1/key")]
    [InlineData("POST",   "/1/queue")]
    [InlineData("DELETE", "/1/key")]
    [InlineData("PATCH",  "/1/key")]
    public async Task A_running_member_survives_every_version_2_request(string method, string path)
    {
        using var one = await TestMember.StartAsync();
        await ProposeAsync(one, method, path);

        await one.PutAsync("k", "v");
        Assert.Equal("v", one.Get("k"));
        Assert.Null(one.Member.Failure);
    }

    [Fact]
    public async Task A_member_that_dropped_a_key_starts_again_without_a_flag()
    {
        var disk = new SimDisk();
        using (var one = await TestMember.StartAsync(disk))
        {
            await ProposeAsync(one, "PUT", "/1/key");
            await one.PutAsync("k", "v");
            await one.PassUntilAsync(
                TimeSpan.FromSeconds(1),
                () => disk.List("/data/member/snap").Any(name => name.EndsWith(".snap", StringComparison.Ordinal)));
        }

        using var again = await TestMember.StartAsync(disk);
        Assert.Equal("v", again.Get("k"));
    }

    [Fact]
    public async Task A_log_with_version_2_keys_is_refused_unless_a_flag_drops_them()
    {
        var disk = await LogWithAsync("PUT", "/1/key");

        var error = Assert.Throws<MemberStartException>(() => new TestMember(disk));
        Assert.Contains("writes /1/key", error.Message, StringComparison.Ordinal);
        Assert.Contains("--v2-deprecation=write-only-skip-check", error.Message, StringComparison.Ordinal);
        using var one = await TestMember.StartAsync(disk, options => options with { DropsV2Keys = true });
        Assert.Equal("v", one.Get("k"));
    }

    [Theory]
    [InlineData("QGET", "/")]
    [InlineData("SYNC", "")]
    [InlineData("PUT",  "/1/_hidden")]
    public async Task A_log_without_visible_version_2_keys_needs_no_flag(string method, string path)
    {
        using var one = await TestMember.StartAsync(await LogWithAsync(method, path));
        Assert.Equal("v", one.Get("k"));
    }

    private static async Task ProposeAsync(TestMember one, string method, string path)
    {
        var waiter = new ReplyWaiter();
        var id = one.Member.NextRequestId();
        one.Member.Propose(id, new V2Request(id, method, path, "v"u8.ToArray()).Encode(), waiter);
        Assert.Equal(Refusal.None, (await waiter.Result).Refusal);
    }

    // Returns a log as etcd leaves it: the request is committed, and the key k is written.
    private static async Task<SimDisk> LogWithAsync(string method, string path)
    {
        var disk = new SimDisk();
        using (var one = await TestMember.StartAsync(disk))
        {
            await one.PutAsync("k", "v");
        }

        using var log = WriteAheadLog.Open(disk, Log, WalSnapshot.Start, out var content);
        var last = content.Entries[^1];
        var request = new V2Request(1, method, path, "v"u8.ToArray()).Encode();
        var entry = new Entry(last.Term, last.Index.Next, EntryType.Normal, request);
        log.Append(content.State with { Commit = entry.Index }, [entry]);
        log.Sync();
        return disk;
    }
}
