using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Backups;

/// <summary>Damage is named, a restore never passes over it, and what lies before it can be restored.</summary>
public sealed class DamagedBackupTests(SmallBackup backup) : IClassFixture<SmallBackup>
{
    [Theory]
    [InlineData("truncated", "-5-6-", "is truncated", 4)]
    [InlineData("empty",     "-5-6-", "is truncated", 4)]
    [InlineData("changed",   "-5-6-", "was changed", 4)]
    [InlineData("missing",   "-5-6-", "with revisions 5 to 6", 4)]
    [InlineData("missing",   "-3-4-", "with revisions 3 to 4", 2)]
    [InlineData("missing",   "-7-8-", "with revisions 7 to 8", 6)]
    [InlineData("swapped",   "-5-6-", "was written under another name", 4)]
    public async Task A_damaged_segment_is_named(string damage, string revisions, string problem, int last)
    {
        using var directory = new TemporaryDirectory();
        var place = await backup.CopyAsync(directory);
        var path = SmallBackup.Find(place, $"*{revisions}*.seg");
        var bytes = await File.ReadAllBytesAsync(damage == "swapped" ? SmallBackup.Find(place, "*-3-4-*.seg") : path);
        bytes[^40] ^= (byte)(damage == "changed" ? 1 : 0);
        File.Delete(path);
        if (damage != "missing")
        {
            await File.WriteAllBytesAsync(path, bytes[..(damage switch { "truncated" => ^9, "empty" => 0, _ => ^0 })]);
        }

        var named = damage == "missing" ? problem : $"{Path.GetFileName(path)} {problem}";
        var verify = await place.CtlAsync("backup", "verify");
        Assert.Equal(1, verify.ExitCode);
        Assert.Contains(named, verify.Output, StringComparison.Ordinal);
        Assert.Contains($" 2..{last} ", verify.Output, StringComparison.Ordinal);

        var refused = await RestoreAsync(place, directory.File("data"));
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains(named, refused.Error, StringComparison.Ordinal);
        Assert.Contains($"--to-revision={last}", refused.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(directory.File("data/member")));
        await AssertRestoresAsync(place, directory.File("data"), last, $"--to-revision={last}");
    }

    [Theory]
    [InlineData("-5-6-", "-4-6-")]
    [InlineData("-5-6-", "-5-7-")]
    [InlineData("-w3.", "-w1.")]
    public async Task An_overlapping_segment_is_named_and_left_out(string part, string other)
    {
        using var directory = new TemporaryDirectory();
        var place = await backup.CopyAsync(directory);
        var path = SmallBackup.Find(place, "*-5-6-*.seg");
        var copy = path.Replace(part, other, StringComparison.Ordinal);
        File.Copy(path, copy);
        var verify = await place.CtlAsync("backup", "verify");
        Assert.Equal(1, verify.ExitCode);
        Assert.Contains($"{Path.GetFileName(copy)} overlaps", verify.Output, StringComparison.Ordinal);
        await AssertRestoresAsync(place, directory.File("data"), 8);
    }

    [Fact]
    public async Task A_wrong_or_missing_key_is_named()
    {
        using var directory = new TemporaryDirectory();
        var place = await backup.CopyAsync(directory);
        var verify = await place.CtlAsync("backup", "verify", $"--identity={backup.OtherKey}");
        Assert.Equal(1, verify.ExitCode);
        Assert.Contains(".db.zst.age is encrypted for another key", verify.Output, StringComparison.Ordinal);
        var wrong = await place.UtlAsync("restore", $"--identity={backup.OtherKey}", $"--data-dir={directory.File("data")}");
        Assert.Contains(".db.zst.age is encrypted for another key", wrong.Error, StringComparison.Ordinal);
        Assert.Contains("--identity", (await place.UtlAsync("get", "k")).Error, StringComparison.Ordinal);
        Assert.Contains("is sound", (await place.CtlAsync("backup", "verify")).Success, StringComparison.Ordinal);
        await AssertRestoresAsync(place, directory.File("data"), 8, $"--identity={backup.OtherKey}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_changed_snapshot_is_named_with_and_without_the_key(bool hasKey)
    {
        using var directory = new TemporaryDirectory();
        var place = await backup.CopyAsync(directory);
        var path = SmallBackup.Find(place, "full-*");
        var bytes = await File.ReadAllBytesAsync(path);
        bytes[^40] ^= 1;
        await File.WriteAllBytesAsync(path, bytes);
        var verify = await place.CtlAsync(["backup", "verify", .. hasKey ? [$"--identity={backup.Key}"] : Array.Empty<string>()]);
        Assert.Equal(1, verify.ExitCode);
        Assert.Contains($"{Path.GetFileName(path)} is truncated or was changed", verify.Output, StringComparison.Ordinal);
        Assert.Equal(1, (await RestoreAsync(place, directory.File("data"))).ExitCode);
    }

    [Fact]
    public async Task Age_zstd_and_etcd_restore_a_snapshot_without_netcd()
    {
        Needs.Programs("zstd");
        using var directory = new TemporaryDirectory();
        var place = await backup.CopyAsync(directory);
        var run = await ProcessRunner.RunAsync(
            "bash",
            [
                "-c", """set -o pipefail; age -d -i "$1" "$2" | zstd -d > "$3/db" && "$4" snapshot restore "$3/db" --data-dir "$3/data" """,
                "-", backup.Key, SmallBackup.Find(place, "full-*"), directory.Path, Programs.GoEtcdutl,
            ]);
        Assert.Equal("", run.Success);
        Assert.Equal("secret-2", Assert.Single(RestoredState.Read(directory.File("data")).Keys).Value.ToStringUtf8());
        Assert.All(
            Directory.GetFiles(place.Location, "*", SearchOption.AllDirectories),
            static file => Assert.DoesNotContain("secret-", File.ReadAllText(file), StringComparison.Ordinal));
    }

    [Fact]
    public async Task Reading_commands_take_any_moment()
    {
        using var directory = new TemporaryDirectory();
        var place = await backup.CopyAsync(directory);
        var key = $"--identity={backup.Key}";
        Assert.Equal("k\nsecret-8\n", (await place.UtlAsync("get", "k", key)).Success);
        Assert.Equal("k\nsecret-5\n", (await place.UtlAsync("get", "k", key, "--rev=5")).Success);
        Assert.Equal("k\nsecret-3\n", (await place.UtlAsync("get", "k", key, "--to-revision=3")).Success);
        Assert.Contains(
            "revision 3 to 6: 0 added, 1 changed", (await place.UtlAsync("diff", "--rev=3..6", key)).Success, StringComparison.Ordinal);
        Assert.EndsWith(
            "(revision 8): 0 added, 1 changed, 0 deleted\n",
            (await place.UtlAsync("diff", $"--to={place.Location}", "--to-revision=3", key)).Success,
            StringComparison.Ordinal);
        Assert.Matches(@"revision 7 (at|between) 20\d\d-.* UTC: version 6", (await place.UtlAsync("history", "k", key)).Success);
        Assert.DoesNotContain(
            "revision 7", (await place.UtlAsync("history", "k", key, "--to-revision=6")).Success, StringComparison.Ordinal);
    }

    private Task<ProcessResult> RestoreAsync(BackupPlace place, string data, params string[] flags) =>
        place.UtlAsync(["restore", $"--identity={backup.Key}", "--bump-revision=0", $"--data-dir={data}", .. flags]);

    private async Task AssertRestoresAsync(BackupPlace place, string data, long revision, params string[] flags)
    {
        Assert.Contains($"Restored revision {revision} ", (await RestoreAsync(place, data, flags)).Success, StringComparison.Ordinal);
        Assert.Equal($"secret-{revision}", Assert.Single(RestoredState.Read(data).Keys).Value.ToStringUtf8());
    }
}
