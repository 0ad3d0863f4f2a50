using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Reclaiming;

namespace Netcd.Conformance.Kubernetes.Recovery;

/// <summary>The steps of doctor's note on secrets in plain text, with a real API server on three members.</summary>
public sealed class PlainSecretTests
{
    private static readonly string[] Words = ["kept-password-7f3a", "changed-password-91c2", "deleted-password-55e0"];
    private static readonly int[] Members = [1, 2, 3];

    [KubernetesFact]
    public async Task After_the_steps_no_file_has_a_secret_and_Go_etcd_starts()
    {
        await using var plane = await ControlPlane.StartAsync(new ControlPlaneOptions(ServerKind.Netcd, ServerKind.Netcd, ServerKind.Netcd));
        foreach (var word in Words)
        {
            await plane.Kubectl.OkAsync("create", "secret", "generic", word.Split('-')[0], $"--from-literal=word={word}");
        }

        await plane.Kubectl.OkAsync("patch", "secret", "changed", """--patch={"stringData": {"word": "another"}}""");
        await plane.Kubectl.OkAsync("delete", "secret", "deleted");
        Assert.All(await SearchAsync(plane), Assert.NotEmpty);
        var steps = Assert.Single(await NotesAsync(plane))!["next"]!.AsArray().Select(static step => $"{step!["command"]}").ToList();

        Assert.Contains("secret/kept", await PasteAsync(plane, steps[0]), StringComparison.Ordinal);
        await plane.ApiServer.KillAsync();
        await plane.RestartApiServerAsync($"--encryption-provider-config={await plane.WriteEncryptionAsync()}");
        await plane.Kubectl.OkAsync("create", "secret", "generic", "a-new-one", "--from-literal=word=new");
        Assert.Single(await NotesAsync(plane));
        Assert.Contains("still stored in plain text", (await PasteAsync(plane, steps[3])).ReplaceLineEndings(" "), StringComparison.Ordinal);
        await PasteAsync(plane, steps[2]);
        Assert.Empty(await NotesAsync(plane));
        Assert.All(await SearchAsync(plane), Assert.NotEmpty);
        await PasteAsync(plane, $"{steps[3]} --yes");

        Assert.All(await SearchAsync(plane), Assert.Empty);
        foreach (var number in Members)
        {
            await plane.Member(number).KillAsync();
        }

        foreach (var number in Members)
        {
            await plane.StartMemberAsync(number, ServerKind.Go);
        }

        await plane.WaitReadyAsync();
        await ControlPlane.UntilAsync("a member of Go etcd is not healthy", async () => (await plane.Etcdctl(Members).RunAsync("endpoint", "health")).ExitCode == 0);
        Assert.Equal(Words[0], await plane.Kubectl.OkAsync("get", "secret", "kept", "--template={{.data.word | base64decode}}"));
        Assert.All(await SearchAsync(plane), Assert.Empty);
    }

    private static Task<string[][]> SearchAsync(ControlPlane plane) => Task.WhenAll(
        from number in Members from word in Words select EraseTests.FilesWithAsync($"{plane.Folder}/cp{number}", word));

    private static async Task<List<JsonNode?>> NotesAsync(ControlPlane plane)
    {
        var doctor = await ProcessRunner.RunAsync(
            Programs.NetcdCtl, [$"--endpoints={plane.ClientUrl(1)}", .. plane.EtcdctlFlags, "--command-timeout=30s", "doctor", "--sample=1s", "-w", "json"]);
        return [.. JsonNode.Parse(doctor.Output)!["notes"]!.AsArray().Where(static note => $"{note!["rule"]}" == "plain-secrets")];
    }

    private static async Task<string> PasteAsync(ControlPlane plane, string line) => (await ProcessRunner.RunAsync(
        "bash",
        [
            "-o", "pipefail", "-c",
            $"export HOME={plane.Folder} KUBECONFIG={plane.KubeconfigFile} "
            + $"PATH={Path.GetDirectoryName(Programs.NetcdCtl)}:{Path.GetDirectoryName(Kubectl.Program)}:$PATH; {line}",
        ])).Success;
}
