using Netcd.Commands.Nodes;
using Netcd.Doctor.Observed;
using Netcd.Setup.Nodes;
using Netcd.TestKit;

namespace Netcd.Doctor.Tests;

public sealed class NodeLogTests
{
    private const string Start = """{"level":"info","ts":"2030-05-06T07:08:00.1Z","msg":"Running: ","args":["etcd"]}""";
    private const string Ready = """{"level":"info","msg":"ready to serve client requests"}""";
    private const string Signal = """{"level":"info","msg":"received signal; shutting down","signal":"terminated"}""";
    private const string Fatal = """{"level":"fatal","msg":"discovery failed","error":"bind: address already in use","stacktrace":"a\nb"}""";
    private const string Cause = "bind: address already in use";

    [Theory]
    [InlineData(Cause, Start, Fatal)]
    [InlineData(Cause, $"2030-05-06T07:08:00.2Z stderr F {Start}", $"2030-05-06T07:08:00.3Z stderr F {Fatal}\r")]
    [InlineData(Cause, Start, Fatal, Start)] // The next start has only just begun.
    [InlineData(Cause, Start, Ready, Signal, Start, Fatal, "panic: nil pointer")]
    [InlineData(Cause, Start, "panic: old", Start, Fatal)]
    [InlineData(Cause, "2030-05-06 07:08:00.118789 C | etcdmain: bind: address already in use")]
    [InlineData("failed: no room", "2030-05-06T07:08:00.1Z\tfatal\tmain/etcd.go:9\tfailed\t{\"key\": \"k\", \"error\": \"no room\"}")]
    [InlineData("flag provided but not defined: -x", Start, Ready, Signal, "flag provided but not defined: -x", "Usage:")]
    [InlineData("failed to verify flags: too short", Start, """{"level":"warn","msg":"failed to verify flags","error":"too short"}""")]
    [InlineData("etcd.service: A process of this unit has been killed by the OOM killer.", Start, Ready, "etcd.service: A process of this unit has been killed by the OOM killer.")]
    [InlineData("error verifying flags, too short", "2030-05-06 07:08:00.1 C | etcdmain: old", "2030-05-06 07:08:00.2 E | etcdmain: error verifying flags, too short")]
    [InlineData("new", "2030-05-06 07:08:00.1 C | etcdmain: old", "2030-05-06 07:09:00.1 C | etcdmain: new")]
    [InlineData(null, Start, Fatal, Start, Ready)]
    [InlineData(null, Start, Ready, Signal, Fatal)]
    [InlineData(null, "{", "{\"level\":7}", "[1]", "\0\0", "{\"msg\":\"\\ud800\"}")]
    public void The_ending_is_the_first_fatal_error_of_the_last_run_that_had_one(string? ending, params string[] lines) =>
        Assert.Equal(ending, Read(lines).Ending?.Text);

    [Fact]
    public void Errors_are_counted_since_the_last_start_and_only_the_last_distinct_ones_stay()
    {
        static string Error(string text, int second) =>
            $$"""{"level":"warn","ts":"2030-05-06T07:08:{{second:00}}Z","msg":"prober","remote-peer-id":"a2","error":"{{text}}"}""";

        var errors = Read(
        [
            Error("before", 0), Start, """{"level":"warn","msg":"simple token is not cryptographically signed"}""",
            Error("port 1", 1), .. Enumerable.Range(1, 20).Select(n => Error(new string('x', n), 2)), Error("port 22", 9),
        ]).Errors;

        Assert.Equal(8, errors.Count);
        Assert.Equal(new MemberError("prober: port 22", "a2", ObservedCluster.Now, 2), errors[^1]);
    }

    [Theory]
    [InlineData("""{"level":"fatal","msg":"failed","request":"put:<key:\"k\" value:\"hunter2\">","args":["hunter2"]}""")]
    [InlineData("""{"level":"fatal","msg":"failed","error":"dial https://root:hunter2@a:2380: refused"}""")]
    [InlineData("""{"level":"error","msg":"failed","error":"bad request name:\"root\" password:\"hunter2\""}""")]
    [InlineData("2030-05-06 07:08:00.1 E | etcdserver: failed to apply put:<key:\"k\" value:\"hunter2\" >")]
    [InlineData("invalid value \"token=hunter2\" for flag -x")]
    public void A_quoted_error_has_no_secret(string line)
    {
        var seen = Read(line);

        Assert.DoesNotContain("hunter2", (seen.Ending ?? Assert.Single(seen.Errors)).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("07:00", null)]
    [InlineData("09:00", "flag provided but not defined: -x")]
    public void Standard_error_and_a_file_are_read_in_the_order_of_time(string time, string? ending) => Assert.Equal(
        ending, LogErrors.Of($"{Start}\n{Ready}", $"2030-05-06T{time}:00Z stderr F flag provided but not defined: -x").Ending?.Text);

    [Fact]
    public void The_time_of_the_runtime_counts_because_that_of_etcd_3_4_has_no_zone() => Assert.Equal(
        ObservedCluster.Now, Read("2030-05-06T09:08:09+02:00 stderr F 2030-05-06 01:02:03.4 C | etcdmain: no").Ending?.Time);

    [Fact]
    public void The_journal_has_the_level_and_the_time_of_etcd_3_4()
    {
        static string Record(int priority, string text) =>
            $$"""{"__REALTIME_TIMESTAMP":"{{ObservedCluster.Now.ToUnixTimeMilliseconds()}}000","PRIORITY":"{{priority}}","MESSAGE":"{{text}}"}""";

        var log = Read(NodeLog.FromJournal(string.Join(
            '\n', Record(6, "etcd Version: 3.4.23"), """{"MESSAGE":[1,2]}""", Record(3, "publish error"), Record(2, "bad cipher"), "")));

        Assert.Equal(new MemberError("bad cipher", "", ObservedCluster.Now), log.Ending);
        Assert.Equal("publish error", Assert.Single(log.Errors).Text);
    }

    [Fact]
    public void An_error_is_counted_anew_after_a_pause() => Assert.Equal(
        1, Assert.Single(Read([.. Enumerable.Range(10, 20).Select(n => $"2030-05-06 07:{n}:00.1 I | embed: rejected connection")]).Errors).Count);

    [Fact]
    public void A_long_error_is_cut() => Assert.Equal(403, Read($"panic: {new string('x', 1_000_000)}").Ending!.Text.Length);

    [Fact]
    public void The_log_of_a_pod_is_not_that_of_the_cluster_for_events()
    {
        using var root = new TemporaryDirectory();
        string[] files = ["etcd-cp1_old/etcd/7.log", "etcd-cp1_new/etcd/0.log", "etcd-cp1_new/etcd/1.log", "etcd-events-cp1_x/etcd/0.log"];
        foreach (var (index, file) in files.Select(one => root.File($"kube-system_{one}")).Index())
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, "line");
            File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch.AddDays(index));
        }

        File.WriteAllText(root.File("etcd.yaml"), "name: cp1\ndata-dir: /data");
        var member = new NodeSearch(new NodeFiles(root.Path)).Read("/etcd.yaml");

        Assert.Equal(files[1..3].Select(one => root.File($"kube-system_{one}")), NodeLog.OfPod(member, root.Path));
    }

    private static LogErrors Read(params string[] lines) => LogErrors.Of(string.Join('\n', lines));
}
