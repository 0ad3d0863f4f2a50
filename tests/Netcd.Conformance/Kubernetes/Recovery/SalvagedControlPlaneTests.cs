using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Salvage;

namespace Netcd.Conformance.Kubernetes.Recovery;

public sealed class SalvagedControlPlaneTests
{
    private const string Kinds = "namespaces,configmaps,secrets,serviceaccounts,services,deployments,clusterroles,rolebindings";

    [KubernetesFact]
    public async Task The_API_server_starts_on_an_exact_and_on_a_partial_salvage_and_has_its_objects()
    {
        await using var plane = await ControlPlane.StartAsync(new ControlPlaneOptions(ServerKind.Go));
        var data = Path.Combine(plane.Folder, "cp1");
        await plane.Kubectl.OkAsync("create", "deployment", "web", "--image=web", "--replicas=0");
        await plane.ControllerManager.KillAsync();

        // The log of the second round begins with the restore of the first.
        foreach (var result in (string[])["exact", "partial"])
        {
            // No record that is older than the log may share the page that is lost.
            for (var i = 0; i < 8; i++)
            {
                await plane.Etcdctl(1).OkAsync("put", $"/filler/{result}/{i}", new string('x', 4096));
            }

            await plane.Kubectl.OkAsync("create", "secret", "generic", result, $"--from-literal=text=the {result} secret");
            var before = await ListAsync(plane);
            await plane.ApiServer.KillAsync();

            // Otherwise the previous commit may still be whole.
            await plane.Etcdctl(1).OkAsync("defrag");
            await plane.Member(1).StopAsync();
            LogFile.AvoidEndOfBlock(data);
            FileDamage.ZeroPagesWith(data + "/member/snap/db", $"the {result} secret");

            var salvaged = await Salvaged.RunAsync(data);
            Assert.Equal(result, salvaged.Result);
            await salvaged.RestoreAsync();
            File.Delete(salvaged.Snapshot);
            Directory.Delete(data, recursive: true);
            Directory.Move(data + ".restored", data);
            await plane.StartMemberAsync(1, ServerKind.Netcd);
            await plane.RestartApiServerAsync();
            Assert.Equal(before, await ListAsync(plane));
            Assert.Contains($"Secret default {result} ", before, StringComparison.Ordinal);
        }

        await plane.Kubectl.OkAsync("label", "secret", "partial", "can=change");
    }

    private static Task<string> ListAsync(ControlPlane plane) => plane.Kubectl.OkAsync(
        "get", Kinds, "--all-namespaces", "--output=jsonpath={range .items[*]}{.kind} {.metadata.namespace} {.metadata.name} {.metadata.uid} {.data.text}{'\\n'}{end}");
}
