using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Scripts;

/// <summary>The tests' own tools hide no failure, and leave what it takes to understand one.</summary>
public sealed class FailureReportTests
{
    [Fact]
    public async Task A_wait_that_fails_says_what_it_saw()
    {
        var members = 2;
        var failure = await Assert.ThrowsAsync<TimeoutException>(() => Eventually.MatchesAsync(() => members, seen => seen == 3, TimeSpan.Zero));
        Assert.EndsWith("for () => members\nexpected: seen => seen == 3\nlast saw: 2", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_that_fails_shows_the_last_answers_of_programs_and_members()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        using var client = new V3Client(server.ClientUrl);

        var failure = await Assert.ThrowsAsync<Xunit.Sdk.FailException>(() => Eventually.UntilAsync("no luck", async () =>
        {
            for (var i = 0; i < 20; i++)
            {
                await client.PutAsync("k", "v");
            }

            await Assert.ThrowsAsync<GrpcException>(() => client.RevokeAsync(7));
            return (await ProcessRunner.RunAsync("sh", ["-c", "seq -s , 9999 >&2; exit 3"])).ExitCode == 0;
        }, TimeSpan.Zero));

        var lines = failure.Message.Split('\n');
        Assert.Matches("/Put: .*\"revision\": \"14\"", lines[1]);
        Assert.Matches("/LeaseRevoke: .*requested lease not found", lines[9]);
        Assert.Matches(@"^sh -c seq .*ExitCode = 3, .*1,2,3,.{1,1000} \.\.\. .{1,1000},9999$", lines[10]);
    }

    [Fact]
    public async Task The_logs_of_a_test_outlast_its_members_and_files()
    {
        using var saved = new TemporaryDirectory();
        var logs = TestLogs.Begin();
        TestLogs.Add("fixture", () => "shared");
        logs.StartTest();
        TestLogs.Add("earlier", () => "of another test");
        logs.EndTest();
        logs.StartTest();
        using (var directory = new TemporaryDirectory())
        {
            await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
            await File.WriteAllTextAsync(directory.File("tool.log"), new string('x', 5 << 20) + "the end");
        }

        var line = logs.Save(saved.Path, $"A.Test(path: \"../{new string('ü', 300)}\")");

        var folder = Assert.Single(Directory.GetDirectories(saved.Path));
        Assert.Equal($"The logs are in {folder}\n", line);
        Assert.Collection(
            Directory.GetFiles(folder).Order(StringComparer.Ordinal).Select(File.ReadAllText),
            log => Assert.Equal("shared", log),
            log => Assert.Contains("serving client traffic", log, StringComparison.Ordinal),
            log => Assert.Equal((4 << 20, "the end"), (log.Length, log[^7..])));
    }

    [Fact]
    public async Task A_failure_shows_the_elections_and_last_lines_of_members_of_both_programs()
    {
        var logs = TestLogs.Begin();
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ServerKind.Go, ServerKind.Netcd));
        await Task.WhenAll(cluster.Members.Select(member => member.StopAsync()));

        var digests = logs.Digest().Split("| log ")[1..];

        Assert.Equal(2, digests.Length);
        Assert.All(digests.Zip(cluster.Members), one =>
        {
            Assert.Matches($@"^\d, {one.Second.Kind}-\d+:\n(.*\n)*\|   [\d:.]{{12}} info ""raft.node: \w+ elected leader \w+ at term \d+""", one.First);
            var last = one.Second.Server.Log.TrimEnd().Split('\n')[^1].Split("\"msg\":")[1];
            Assert.Contains(last[..Math.Min(last.Length, 100)], one.First.TrimEnd().Split('\n')[^1], StringComparison.Ordinal);
            Assert.InRange(one.First.Count('\n'), 6, 14);
        });
    }

    [Fact]
    public async Task A_call_to_netcd_is_repeated_only_between_a_planned_fault_and_the_recovery()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 2));
        var (asked, other) = (cluster.Members[0], cluster.Members[1]);

        // The cluster knows nothing of this fault.
        _ = (await ProcessRunner.RunAsync("kill", ["-STOP", $"{other.Server.ProcessId}"])).Success;
        await Eventually.EqualAsync(0UL, async () => (await asked.Client.StatusAsync()).Leader);
        var refused = await Assert.ThrowsAsync<GrpcException>(() => ReadAsync().WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal("etcdserver: no leader", refused.Status.Message);

        await other.KillAsync();
        var reading = ReadAsync();
        await other.StartAsync();
        Assert.Equal(1, (await reading).Header.Revision);

        await cluster.WaitHealthyAsync();
        Assert.False(Transient.IsExcusedAt(asked.ClientUrl));

        Task<RangeResponse> ReadAsync() => asked.Client.CallAsync(
            "/etcdserverpb.KV/Range", new RangeRequest { Key = V3Client.Bytes("k") }, RangeResponse.Parser, [new("hasleader", "true")]);
    }
}
