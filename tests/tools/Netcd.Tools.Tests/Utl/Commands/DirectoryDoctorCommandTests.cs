using System.Security.Cryptography;
using System.Text.Json;
using Netcd.Disk;
using Netcd.Utl.Tests.Support;

namespace Netcd.Utl.Tests.Commands;

public sealed class DirectoryDoctorCommandTests : IDisposable
{
    private const string Stopped = "etcd-3.5.30-datadir";
    private const string Killed = "etcd-3.5.30-crash";

    // Where the records of the first fixture's log end.
    private const int LogEnd = 163624;

    private static readonly Dictionary<string, Action<string>> Damages = new(StringComparer.Ordinal)
    {
        ["none"] = _ => { },
        ["torn log"] = data => Cut(Log(data), LogEnd - 10),
        ["damaged log"] = data => WorkFiles.Damage(Log(data), LogEnd / 2, 64),
        ["wrong length"] = data => Write(Log(data), 20, [1]),
        ["lost sector"] = data => Write(Log(data), 81920, new byte[512]),
        ["bucket order"] = data => Replace(Database(data), "members_removed"u8, "aembers_removed"u8),
        ["no log"] = data => Directory.Delete($"{data}/member/wal", recursive: true),
        ["no database"] = data => File.Delete(Database(data)),
        ["short database"] = data => Cut(Database(data), 3 * 4096),
        ["damaged page"] = data => WorkFiles.Damage(Database(data), 6 * 4096, 16),
        ["empty snap file"] = data => Cut(Directory.GetFiles($"{data}/member/snap", "*.snap").Order().Last(), 0),
        ["broken database link"] = data => Link(Database(data), $"{data}/unmounted/db"),
        ["broken log link"] = data => Link(Log(data), $"{data}/unmounted/log"),
        ["device as database"] = data => Link(Database(data), "/dev/null"),
        ["device as snap file"] = data => Link($"{data}/member/snap/0000000000000009-0000000000000999.snap", "/dev/null"),
        ["proxy"] = data => Directory.CreateDirectory($"{data}/proxy"),
        ["restore"] = data => Directory.Move($"{data}/member", $"{data}/member.restoring"),
        ["too new"] = data => Replace(Database(data), "storageVersion3.6.0"u8, "storageVersion3.9.0"u8),
    };

    private readonly WorkFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(Stopped,               "none",            0, "takeover-yes")]
    [InlineData(Killed,                "none",            0, "takeover-yes")]
    [InlineData("etcd-3.6.14-datadir", "none",            0, "takeover-yes")]
    [InlineData(Stopped,               "torn log",        0, "torn-write takeover-yes")]
    [InlineData(Stopped,               "empty snap file", 1, "damaged-snapshot takeover-yes")]
    [InlineData(Killed,                "no database",     1, "rebuilt-database takeover-yes")]
    [InlineData(Stopped,               "no database",     2, "missing-database takeover-no")]
    [InlineData(Stopped,               "short database",  2, "damaged-database takeover-no")]
    [InlineData(Stopped,               "damaged page",    2, "damaged-database takeover-no")]
    [InlineData(Stopped,               "bucket order",    2, "damaged-database takeover-unsafe")]
    [InlineData(Stopped,               "damaged log",     2, "damaged-log takeover-no")]
    [InlineData(Stopped,               "lost sector",     2, "damaged-log takeover-no")]
    [InlineData(Stopped,               "wrong length",    1, "damaged-length takeover-yes")]
    [InlineData(Stopped,               "no log",          2, "missing-log takeover-no")]
    [InlineData(Stopped,               "proxy",           2, "v2-proxy takeover-no")]
    [InlineData(Stopped,               "restore",         2, "unfinished-restore takeover-no")]
    [InlineData("etcd-3.6.14-datadir", "too new",         2, "too-new takeover-no")]
    public async Task A_directory_is_judged_and_not_changed(string fixture, string damage, int code, string rules)
    {
        var data = _files.DataDirectory(fixture);
        Damages[damage](data);
        var before = Contents(data);
        Assert.Equal((code, rules), await JudgeAsync(data));
        Assert.Equal(before, Contents(data));
    }

    [Theory]
    [InlineData("broken database link")]
    [InlineData("broken log link")]
    [InlineData("device as database")]
    [InlineData("device as snap file")]
    public async Task A_name_that_leads_to_no_regular_file_leaves_the_answer_open(string damage)
    {
        var data = _files.DataDirectory(Killed);
        Damages[damage](data);
        Assert.Equal((2, "unreadable takeover-unknown"), await JudgeAsync(data));
    }

    [Fact]
    public async Task Buckets_in_the_wrong_order_are_a_problem_for_check_db_too()
    {
        var data = _files.DataDirectory(Stopped);
        Damages["bucket order"](data);

        var (code, output, _) = await Tool.RunAsync("check", "db", "--data-dir", data);

        Assert.Equal(1, code);
        Assert.Contains("cannot be found by its name", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wrong_log_directory_is_no_reason_to_replace_the_member()
    {
        var data = _files.DataDirectory(Stopped);
        var (_, output, _) = await Tool.RunAsync("doctor", "--data-dir", data, "--wal-dir", _files.Path("typo"));
        Assert.Contains($"$ etcdutl doctor --data-dir={data}\n", output, StringComparison.Ordinal);
        Assert.DoesNotMatch("member re|restore --from|ctl recover", output);
    }

    [Fact]
    public async Task The_exit_code_of_a_directory_without_its_flag_is_no_verdict() =>
        Assert.Equal(128, (await Tool.RunAsync("doctor", "data")).Item1);

    [Fact]
    public async Task The_facts_include_the_entries_that_only_the_log_has()
    {
        var (_, output, error) = await Tool.RunAsync("doctor", "--data-dir", _files.DataDirectory(Killed));
        Assert.Equal("", error);
        Assert.StartsWith(
            "HEALTHY: No check found a problem. netcd can take this member over.\n", output, StringComparison.Ordinal);
        Assert.All(
            [
                "  this member: fix1 (6803b3643a72a755)", "  cluster ID: f108d315ca7282fd", "  cluster version: 3.5.0",
                "  last entry: index 69, term 2", "  revision after the start: 64",
            ],
            fact => Assert.Contains(fact, output.Split('\n')));
    }

    [Theory]
    [InlineData("short database", "  last entry: index 517, term 2")]
    [InlineData("damaged log",    "  applied to the database: index 517")]
    public async Task The_indexes_of_the_sound_file_are_shown_after_a_refusal(string damage, string fact)
    {
        var data = _files.DataDirectory(Stopped);
        Damages[damage](data);
        Assert.Contains(fact, (await Tool.RunAsync("doctor", "--data-dir", data)).Output.Split('\n'));
    }

    [Theory]
    [InlineData("data/member",         "$ etcdutl doctor --data-dir={0}/data\n")]
    [InlineData("data/member/snap/db", "$ etcdutl doctor --data-dir={0}/data\n")]
    [InlineData("",                    "$ etcdutl doctor --data-dir={0}/data\n")]
    [InlineData("snapshot.db",         "$ etcdutl check db {0}/snapshot.db\n")]
    [InlineData("nothing",             "does not exist")]
    public async Task A_wrong_path_leads_to_the_right_command(string path, string expected)
    {
        _files.DataDirectory(Stopped);
        var root = _files.Path(Stopped);
        var (code, output, _) = await Tool.RunAsync("doctor", "--data-dir", $"{root}/{path}");
        Assert.Equal(2, code);
        Assert.StartsWith("CRITICAL: This is not a data directory.", output, StringComparison.Ordinal);
        Assert.Contains(expected.Replace("{0}", root, StringComparison.Ordinal), output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_log_may_have_its_own_directory()
    {
        var data = _files.DataDirectory(Stopped);
        Directory.Move($"{data}/member/wal", _files.Path("log"));
        Assert.Equal((0, "takeover-yes"), await JudgeAsync(data, "--wal-dir", _files.Path("log")));
    }

    [Fact]
    public async Task A_running_member_is_left_to_etcdctl()
    {
        var data = _files.DataDirectory(Stopped);
        using var file = RealDisk.Instance.Open(Database(data), DiskOpenMode.ReadWrite);
        Assert.True(file.TryLock(DiskLock.Flock));
        Assert.Equal((2, "in-use takeover-unknown"), await JudgeAsync(data));
    }

    [Theory]
    [InlineData("doctor")]
    [InlineData("doctor --data-dir=")]
    [InlineData("doctor --data-dir=d extra")]
    [InlineData("doctor --data-dir=d --frob")]
    [InlineData("doctor --data-dir=d -w frob")]
    public async Task Bad_arguments_are_an_error_without_a_verdict(string line)
    {
        var (code, output, error) = await Tool.RunAsync(line.Split(' '));
        Assert.InRange(code, 3, 128);
        Assert.DoesNotContain("[takeover-", output, StringComparison.Ordinal);
        Assert.Contains("Error: ", error, StringComparison.Ordinal);
    }

    private static async Task<(int Code, string Rules)> JudgeAsync(string data, params string[] flags)
    {
        var (code, output, _) = await Tool.RunAsync(["doctor", "--data-dir", data, "-w", "json", .. flags]);
        using var json = JsonDocument.Parse(output);
        var all = json.RootElement.GetProperty("findings").EnumerateArray()
            .Concat(json.RootElement.GetProperty("notes").EnumerateArray());
        return (code, string.Join(' ', all.Select(static one => one.GetProperty("rule").GetString())));
    }

    private static List<string> Contents(string data) =>
    [
        .. Directory.GetFileSystemEntries(data, "*", SearchOption.AllDirectories).Append(data).Order()
            .Select(static path => $"{path} {File.GetLastWriteTimeUtc(path):O} "
                + (File.Exists(path) ? Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))) : "")),
    ];

    private static string Log(string data) => Directory.GetFiles($"{data}/member/wal", "*.wal").Single();

    private static string Database(string data) => $"{data}/member/snap/db";

    private static void Link(string path, string target)
    {
        File.Delete(path);
        File.CreateSymbolicLink(path, target);
    }

    private static void Write(string path, long offset, byte[] bytes)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
        RandomAccess.Write(file, bytes, offset);
    }

    private static void Cut(string path, long length)
    {
        using var file = File.OpenWrite(path);
        file.SetLength(length);
    }

    // Free pages may hold older copies of the record, so replace them all.
    private static void Replace(string path, ReadOnlySpan<byte> old, ReadOnlySpan<byte> replacement)
    {
        var bytes = File.ReadAllBytes(path);
        while (bytes.AsSpan().IndexOf(old) is >= 0 and var offset)
        {
            replacement.CopyTo(bytes.AsSpan(offset));
        }

        File.WriteAllBytes(path, bytes);
    }
}
