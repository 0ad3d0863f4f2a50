using Netcd.TestKit;

namespace Netcd.Conformance.Drills;

[StartsEarly]
public sealed class RecoveryDrillTests
{
    // Together the seeds have each job, layout, world and mistake of tests/drills/scenario.py.
    [Theory]
    [InlineData("5,15,17,18,19,42,56,82,90,300")]
    [InlineData("rare")]
    [InlineData("1@kubeadm,1@kubespray,20@kubeadm,20@kubespray")]
    public Task Whoever_follows_the_printed_instructions_loses_nothing(string seeds) => Drill.RunAsync($"--seeds={seeds}", "--parallel=2");
}
