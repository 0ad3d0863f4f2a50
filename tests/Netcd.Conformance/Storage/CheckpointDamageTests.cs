using System.Text;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Storage;

public sealed class CheckpointDamageTests
{
    [Theory]
    [InlineData("get")]
    [InlineData("put --ignore-value")]
    [InlineData("endpoint health")]
    public async Task A_lone_member_notes_a_malformed_record_behind_a_checkpoint_and_refuses_a_start_without_one(string command)
    {
        using var directory = new TemporaryDirectory();
        var data = directory.File("data");
        const string Always = "--index-checkpoint-threshold-megabytes=0";
        await using (var first = await EtcdServer.StartAsync(ServerKind.Netcd, data, Always))
        {
            await ProcessRunner.RunAsync(Programs.GoEtcdctl, [$"--endpoints={first.ClientUrl}", "put", "apple", "pie"]);
            await first.StopAsync();
        }

        var path = data + "/member/snap/db";
        var text = Encoding.Latin1.GetString(await File.ReadAllBytesAsync(path));
        await File.WriteAllBytesAsync(path, Encoding.Latin1.GetBytes(text.Replace("*\u0003pie", "*\u0070pie", StringComparison.Ordinal)));
        await using var second = await EtcdServer.StartAsync(ServerKind.Netcd, data, Always);
        await Eventually.UntilAsync("the damage is not noted", async () =>
        {
            // On a busy machine, the time may end before the request is sent.
            await ProcessRunner.RunAsync(
                Programs.GoEtcdctl, [$"--endpoints={second.ClientUrl}", "--command-timeout=1s", .. command.Split(' '), "apple"]);
            return File.Exists(data + "/member/damage");
        });
        await new Etcdctl(second.ClientUrl).OkAsync("put", "pear", "pie");
        await second.KillAsync();
        Array.ForEach(Directory.GetFiles(data + "/member", "*.checkpoint"), File.Delete);

        var url = $"http://127.0.0.1:{FreePorts.Take()}";
        var refused = await ProcessRunner.RunAsync(Programs.Netcd, [$"--data-dir={data}", Always, $"--listen-peer-urls={url}"]);
        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("value is not a KeyValue", refused.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("opened the data directory", refused.Error, StringComparison.Ordinal);
    }
}
