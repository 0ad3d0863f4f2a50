using System.Text;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.TestKit;
using Netcd.Utl.Tests.Support;

namespace Netcd.Utl.Tests.Commands;

/// <summary>The commands and the output of each release, compared with recordings of etcdutl 3.6.14 and 3.7.1.</summary>
[Collection(nameof(Etcd37Files))]
public sealed class UtlReleaseTests(Etcd37Files files)
{
    private static readonly string[] Formats = ["simple", "table", "json", "fields", "protobuf"];

    private string Backup => files.Path("snapshot/snapshot.db");

    // The recordings of hashkv of 3.6.14 are of a panic.
    [Theory]
    [InlineData("3.6.14", "snapshot-status", "snapshot-3.6.14.db")]
    [InlineData("3.7.1", "snapshot-status", "snapshot.db")]
    [InlineData("3.7.1", "hashkv", "snapshot.db")]
    public async Task Every_recorded_output_is_reproduced(string release, string command, string file)
    {
        foreach (var format in Formats)
        {
            var (code, output, error) = files.Recorded(release, $"{command}.{format}");
            Assert.Equal(
                (code, Encoding.UTF8.GetString(output), error),
                await Tool.RunAsAsync(release, [.. command.Split('-'), files.Path($"snapshot/{file}"), "-w", format]));
        }
    }

    [Theory]
    [InlineData("", "simple", "80ec81bb, 407, 324, 262 kB\n")]
    [InlineData("", "json", """{"hash":2162983355,"revision":407,"totalKey":324,"totalSize":262144,"version":"3.7.0"}""" + "\n")]
    [InlineData("3.5", "json", """{"hash":2162983355,"revision":407,"totalKey":324,"totalSize":262144}""" + "\n")]
    public async Task Without_a_later_release_the_status_counts_all_records(string release, string format, string expected) =>
        Assert.Equal((0, expected, ""), await Tool.RunAsAsync(release, "snapshot", "status", Backup, "-w", format));

    [Theory]
    [InlineData("")]
    [InlineData("3.7")]
    public async Task Every_command_and_flag_of_3_7_is_accepted(string release)
    {
        var commands = files.Commands("etcdutl").ToList();
        Assert.Equal(8, commands.Count);
        commands.AddRange([(["backup"], ["data-dir"]), (["check", "v2store"], ["data-dir"])]);
        foreach (var (command, flags) in commands)
        {
            var (code, page, error) = await Tool.RunAsAsync(
                release, [.. command, .. flags.Select(flag => $"--{flag}=0"), "--help"]);
            Assert.Equal((0, ""), (code, error));
            Assert.StartsWith($"Usage:\n  {string.Join(' ', ["etcdutl", .. command])} ", page, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("", ServerVersion.Text, ServerVersion.Api)]
    [InlineData("3.5", "3.5.30", "3.5")]
    public async Task Version_prints_the_release_and_then_netcds_version(string release, string version, string api) =>
        Assert.Matches(
            $@"\Aetcdutl version: {version}\nAPI version: {api}\nnetcd version: \d+\.\d+\.\d+\S*\n\z",
            (await Tool.RunAsAsync(release, "version")).Output);

    [Fact]
    public async Task Commands_wait_for_the_lock_until_the_timeout()
    {
        var data = files.Path("locked");
        await Tool.RunAsync("snapshot", "restore", files.Path("snapshot/snapshot-3.6.14.db"), "--data-dir", data);
        var path = data + "/member/snap/db";
        string[][] lines =
        [
            ["hashkv", path], ["snapshot", "status", path], ["check", "db", path], ["db", "dump", path],
            ["defrag", "--data-dir", data], ["migrate", "--data-dir", data, "--target-version=3.6"],
            ["backup", "--data-dir", data, "--backup-dir", files.Path("locked-copy")], ["du", "--from", data],
            ["du", "--from", path],
        ];
        Task<(int Code, string Output, string Error)> waiting;
        using (BboltDatabase.Open(RealDisk.Instance, path, new BboltOptions()))
        {
            waiting = Task.Run(() => Tool.RunAsync("hashkv", path, "--timeout=0"));
            foreach (var line in lines)
            {
                var (code, _, error) = await Tool.RunAsync([.. line, "--timeout=1ms"]);
                Assert.Equal(1, code);
                Assert.Matches("timeout after 1ms: .* is in use by ", error);
            }

            Assert.False(waiting.IsCompleted);
        }

        Assert.Equal(0, (await waiting.WaitAsync(TestTimeout.Token())).Code);
    }

    [Theory]
    [InlineData("meta", "storageVersion")]
    [InlineData("cluster", "clusterVersion")]
    public async Task A_restore_warns_if_netcd_cannot_start_on_the_data(string bucket, string key)
    {
        var path = files.Path(key);
        File.Copy(files.Path("snapshot/snapshot-3.6.14.db"), path);
        var usual = await Tool.RunAsync("snapshot", "restore", path, "--data-dir", path + ".old");
        Assert.DoesNotContain("\twarn\t", usual.Error, StringComparison.Ordinal);
        using (var database = BboltDatabase.Open(RealDisk.Instance, path + ".old/member/snap/db", new BboltOptions()))
        {
            using var transaction = database.BeginWrite();
            transaction.CreateBucket(Encoding.ASCII.GetBytes(bucket)).Put(Encoding.ASCII.GetBytes(key), "3.8.0"u8);
            transaction.Commit();
        }

        var (code, _, error) = await Tool.RunAsync(
            "snapshot", "restore", path + ".old/member/snap/db", "--skip-hash-check", "--data-dir", path + ".new");
        Assert.Equal(0, code);
        Assert.Matches(@"\twarn\t.*netcd cannot start on the restored data: it is of etcd 3\.8\.0.*downgrade enable.*\n\z", error);
    }
}
