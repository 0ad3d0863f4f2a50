using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Kubernetes;

/// <summary>
/// Killing and replacing etcd members under a running API server loses no acknowledged object and ends no watch.
/// </summary>
[StartsEarly]
public sealed class DisturbedControlPlaneTests
{
    [KubernetesFact]
    public async Task Killed_member_keeps_every_object_and_Go_etcd_takes_over_and_back()
    {
        await using var plane = await ControlPlane.StartAsync(new ControlPlaneOptions(ServerKind.Go));
        await using var load = await ObjectLoad.StartAsync(plane, "disturbed");
        await load.WaitForMoreAsync();

        await plane.Member(1).StopAsync();
        await plane.StartMemberAsync(1, ServerKind.Netcd);
        await load.WaitForMoreAsync();

        await plane.Member(1).KillAsync();
        await plane.StartMemberAsync(1, ServerKind.Netcd);
        await load.WaitForMoreAsync();

        await plane.Member(1).StopAsync();
        await plane.StartMemberAsync(1, ServerKind.Go);
        await load.WaitForMoreAsync();

        await load.StopAndCheckAsync();
    }

    [KubernetesFact]
    public async Task Three_members_are_replaced_in_turn_and_keep_their_quorum()
    {
        await using var plane = await ControlPlane.StartAsync(
            new ControlPlaneOptions(ServerKind.Go, ServerKind.Go, ServerKind.Go)
            {
                JoinsLearners = true, MemberFlags = [Takeover.MemberSteps.AtOnce],
            });
        await using var load = await ObjectLoad.StartAsync(plane, "replaced");
        int[] members = [1, 2, 3];

        // The first round swaps the program. In the second, two netcd members carry the load.
        foreach (var number in members.Concat(members))
        {
            await load.WaitForMoreAsync();
            await plane.Member(number).StopAsync();
            await load.WaitForMoreAsync();
            await plane.StartMemberAsync(number, ServerKind.Netcd);
            await plane.Etcdctl(number).OkAsync("endpoint", "health");
        }

        await load.WaitForMoreAsync();
        await load.StopAndCheckAsync();
        await plane.ApiServer.KillAsync();
        foreach (var number in members)
        {
            await plane.Etcdctl(number).OkAsync("put", "together", "v");
            await Task.WhenAll(members.Except([number]).Select(other => plane.Member(other).KillAsync()));
            var alone = await plane.Etcdctl(number).RunAsync("put", "alone", "v", "--command-timeout=3s");
            Assert.NotEqual(0, alone.ExitCode);
            foreach (var other in members.Except([number]))
            {
                await plane.StartMemberAsync(other, ServerKind.Netcd);
            }

            await ControlPlane.UntilAsync(
                "the members do not return", async () => (await plane.Etcdctl(members).RunAsync("endpoint", "health")).ExitCode == 0);
        }
    }
}
