using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Disks;

public sealed class DiskGateTests : IDisposable
{
    private static readonly TimeSpan StallTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(1);

    private readonly TemporaryDirectory _directory = new();
    private readonly DiskGate _gate;

    public DiskGateTests() => _gate = new DiskGate(_directory.File("gate"));

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_stall_holds_the_writes_of_one_member_and_no_other_on_its_disk(ServerKind kind)
    {
        await using var stalled = await StartAsync(kind);
        await using var other = await StartAsync(kind);
        var put = await StallPutAsync(stalled.Members[0]);
        await other.Members[0].Client.PutAsync("k", "v");
        _gate.ResumeAll();
        await put.WaitAsync(TimeLimit);
    }

    [Fact]
    public async Task A_stall_ends_when_the_descriptors_of_its_test_close()
    {
        await using var cluster = await StartAsync(ServerKind.Netcd);
        var put = await StallPutAsync(cluster.Members[0]);
        _gate.Dispose();
        await put.WaitAsync(TimeLimit);
    }

    [Fact]
    public async Task A_stalled_member_can_be_killed()
    {
        await using var cluster = await StartAsync(ServerKind.Netcd);
        var put = await StallPutAsync(cluster.Members[0]);
        await cluster.Members[0].KillAsync().WaitAsync(TimeLimit);
        await Assert.ThrowsAnyAsync<Exception>(() => put);
    }

    public void Dispose()
    {
        _gate.Dispose();
        _directory.Dispose();
    }

    private Task<EtcdCluster> StartAsync(ServerKind kind) =>
        EtcdCluster.StartAsync(ClusterOptions.Of(kind, 1) with { Runner = _gate.Runner });

    private async Task<Task> StallPutAsync(ManagedMember member)
    {
        await member.Client.PutAsync("k", "before");
        Transient.Register(member.ClientUrl, member.Kind, isExpected: () => true);
        _gate.Stall(member);
        var put = member.Client.PutAsync("k", "stalled");
        await Task.Delay(StallTime);
        Assert.False(put.IsCompleted, "the write did not wait for the disk");
        return put;
    }
}
