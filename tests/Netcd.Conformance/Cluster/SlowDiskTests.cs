using System.Diagnostics;
using System.Globalization;
using Netcd.Conformance.Disks;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Cluster;

/// <summary>
/// Members whose disks need longer for a sync than the election timeout, like shared storage under load.
/// </summary>
public sealed class SlowDiskTests(ITestOutputHelper output)
{
    private const int SyncMicroseconds = 1_200_000;

    // Ticks that pass during a sync must not all count at once. Otherwise, members would campaign against each other
    // repeatedly, and the term would rise by one or two with each sync.
    private const ulong TermsMax = 8;

    [Fact]
    public async Task The_remaining_members_elect_a_new_leader_after_one_dies()
    {
        Needs.Root();
        Needs.Programs("strace");
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        var leader = await cluster.LeaderAsync();
        var others = cluster.Members.Where(member => member != leader).ToList();
        var tracers = new List<Process>();
        try
        {
            foreach (var member in others)
            {
                tracers.Add(await SlowDownAsync(member, cluster.PathOf($"{member.Name}.trace")));
            }

            var before = (await leader.Client.StatusAsync()).RaftTerm;
            await leader.KillAsync();
            var next = await cluster.LeaderAmongAsync(others);
            await next.Client.PutAsync("k", "v");

            var terms = (await next.Client.StatusAsync()).RaftTerm - before;
            output.WriteLine($"{terms} terms until the next write");
            Assert.InRange(terms, 1UL, TermsMax);
        }
        finally
        {
            foreach (var tracer in tracers)
            {
                // The tracer must detach from the member first.
                await ProcessRunner.RunAsync("kill", [tracer.Id.ToString(CultureInfo.InvariantCulture)]);
                await tracer.WaitForExitAsync();
                tracer.Dispose();
            }
        }
    }

    [Fact]
    public async Task A_stopping_member_answers_the_writes_in_progress()
    {
        using var directory = new TemporaryDirectory();
        using var gate = new DiskGate(directory.File("gate"));
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1) with
        {
            // The election timeout also lengthens that of requests, which must outlast the stall.
            Runner = gate.Runner, Flags = ["--election-timeout=15000"],
        });
        var member = cluster.Members[0];
        gate.Stall(member);
        using var client = member.NewClient();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var put = client.PutAsync("k", "v");
        await Eventually.UntilAsync("no write is under way", async () =>
            (await http.GetStringAsync(new Uri($"{member.ClientUrl}/metrics")))
                .Contains("\netcd_server_proposals_pending 1\n", StringComparison.Ordinal));
        var stopping = member.StopAsync();
        await member.Server.WaitForLogAsync("received signal", TestTimeout.Limit);

        // A member that did not wait for the write would have dropped it by now.
        await Task.Delay(TimeSpan.FromMicroseconds(SyncMicroseconds));
        gate.ResumeAll();
        Assert.Equal(2, (await put).Header.Revision);
        await stopping;
    }

    private static async Task<Process> SlowDownAsync(ManagedMember member, string trace)
    {
        var id = member.Server.ProcessId;
        var tracer = Process.Start(
            "strace",
            [
                "-f", "-qq", "-o", trace, "-e", "trace=fdatasync",
                "-e", $"inject=fdatasync:delay_enter={SyncMicroseconds}", "-p", $"{id}",
            ]);

        // strace attaches to one thread after the other.
        await Eventually.TrueAsync(() => tracer.HasExited || Directory.GetDirectories($"/proc/{id}/task").All(IsTraced));
        Assert.False(tracer.HasExited, "strace may not trace the member");
        return tracer;
    }

    private static bool IsTraced(string thread)
    {
        try
        {
            return !File.ReadAllText($"{thread}/status").Contains("TracerPid:\t0\n", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            // The thread has ended.
            return true;
        }
    }
}
