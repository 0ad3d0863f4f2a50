using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Clients.Stress;

/// <summary>A short version of <c>bench/run clients</c>.</summary>
public sealed class StressTests
{
    // Long enough for one disturbance of each kind.
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task Clients_lose_no_event_while_members_restart_freeze_and_cut_connections()
    {
        Needs.Root();
        Needs.Programs("haproxy", "node", "npm");
        Needs.PythonModule("etcd3");
        var counts = await StressRun.RunAsync(ServerKind.Netcd, Duration, Pause, hasProxy: true);
        Assert.All(counts, one => Assert.True(one is { EventsLost: 0, WrongReads: 0 } && one.Calls > one.Failed, $"{one}"));
    }
}
