using System.Text.Json.Nodes;
using Netcd.Utl.Tests.Support;

namespace Netcd.Utl.Tests.Commands;

/// <summary>Every command works on the files of etcd 3.7.1.</summary>
[Collection(nameof(Etcd37Files))]
public sealed class UtlEtcd37Tests(Etcd37Files files)
{
    // etcd 3.8 writes no .snap files.
    [Theory]
    [InlineData("crash", "data", false)]
    [InlineData("upgraded", "a", true)]
    public async Task Commands_work_on_a_directory(string folder, string member, bool hasSnapFiles)
    {
        var data = files.Path($"{folder}/{member}");
        foreach (var file in hasSnapFiles ? [] : Directory.GetFiles(data + "/member/snap", "*.snap"))
        {
            File.Delete(file);
        }

        await AssertReadableAsync(folder, data);
        Assert.Contains(" put key=", await SucceedAsync("wal", "dump", data), StringComparison.Ordinal);
        await SucceedAsync("check", "v2store", "--data-dir", data);
        await SucceedAsync("check", "db", "--data-dir", data);
        await SucceedAsync("backup", "--data-dir", data, "--backup-dir", data + ".copy");

        // As in etcd, the copy keeps the log's commit index, which lags by one entry after the crash.
        await AssertKeysAsync(folder, data + ".copy", "--uncommitted");
        var hash = await SucceedAsync("hashkv", data + "/member/snap/db");
        await SucceedAsync("defrag", "--data-dir", data);
        await SucceedAsync("migrate", "--data-dir", data, "--target-version=3.6");
        Assert.Contains(
            "\"version\":\"3.6.0\"", await SucceedAsync("snapshot", "status", data + "/member/snap/db", "-w=json"), StringComparison.Ordinal);
        Assert.Equal(hash, await SucceedAsync("hashkv", data + "/member/snap/db"));
        await AssertKeysAsync(folder, data);
    }

    [Fact]
    public async Task Commands_work_on_a_backup()
    {
        var backup = files.Path("snapshot/snapshot.db");
        await AssertReadableAsync("snapshot", backup);
        await SucceedAsync("check", "db", backup);
        var (code, _, error) = await Tool.RunAsync("snapshot", "restore", backup, "--data-dir", files.Path("restored"));
        Assert.Equal(0, code);
        Assert.DoesNotContain("\twarn\t", error, StringComparison.Ordinal);
        await AssertKeysAsync("snapshot", files.Path("restored"));
    }

    private static async Task<string> SucceedAsync(params string[] arguments)
    {
        var (code, output, error) = await Tool.RunAsync(arguments);
        Assert.True(code == 0, $"{string.Join(' ', arguments)}: {error}");
        return output;
    }

    private async Task AssertReadableAsync(string folder, string path)
    {
        await AssertKeysAsync(folder, path);
        Assert.NotEmpty(await SucceedAsync("du", "--from", path));
        var newest = await SucceedAsync("get", "", "--prefix", "--sort-by=MODIFY", "--order=DESCEND", "--from", path);
        Assert.NotEmpty(await SucceedAsync("history", newest.Split('\n')[0], "--from", path));
        Assert.Contains("3.7.0", await SucceedAsync("db", "dump", path, "--bucket=meta"), StringComparison.Ordinal);

        // The fixture has no objects, which k8s finds out only by reading the store.
        Assert.Contains("Kubernetes", (await Tool.RunAsync("k8s", "get", "pods", "--from", path)).Error, StringComparison.Ordinal);
    }

    private async Task AssertKeysAsync(string folder, string path, params string[] flags)
    {
        var expected = JsonNode.Parse(await File.ReadAllTextAsync(files.Path($"{folder}/expected.json")))!;
        var found = JsonNode.Parse(await SucceedAsync(["get", "", "--prefix", "-w=json", "--from", path, .. flags]))!;
        Assert.Equal((long)expected["revision"]!, (long)found["header"]!["revision"]!);
        Assert.True(JsonNode.DeepEquals(expected["kvs"], found["kvs"]), $"the keys of {path} differ");
    }
}
