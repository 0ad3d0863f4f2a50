using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Xunit.Abstractions;

namespace Netcd.Conformance.Recovery;

/// <summary>Runs the shortest disturbances of <c>bench/run recovery</c>.</summary>
public sealed class RecoveryTests(ITestOutputHelper output)
{
    // One election is necessary. On a busy machine, votes may be split or a heartbeat may arrive too late.
    private const ulong TermsMax = 6;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);

    public static TheoryData<string, ServerKind> Disturbances()
    {
        var data = new TheoryData<string, ServerKind>();
        foreach (var kind in ClusterKinds.Pure)
        {
            data.Add(Faults.KilledLeader.Name, kind);
            data.Add(Faults.FrozenLeader.Name, kind);
            data.Add(Faults.UnheardLeader.Name, kind);
        }

        data.Add(Faults.HangingDiskOfLeader.Name, ServerKind.Netcd);
        return data;
    }

    [Theory]
    [MemberData(nameof(Disturbances))]
    public async Task A_cluster_recovers_by_itself_and_loses_no_write(string name, ServerKind kind)
    {
        var fault = Faults.All.Single(fault => fault.Name == name) with { Duration = Duration };
        var result = await RecoveryRun.RunAsync(fault, $"{kind}", [kind, kind, kind]);
        output.WriteLine(RecoveryTable.Row(result));
        Assert.Null(result.Damage);
        Assert.True(result.Ended == 0, result.LastWords);
        Assert.InRange(result.Terms, 0UL, TermsMax);
        Assert.NotNull(result.Level);
    }
}
