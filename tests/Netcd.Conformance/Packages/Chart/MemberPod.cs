using System.Text;
using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Kubernetes;
using Netcd.Conformance.Packages.Images;
using Netcd.TestKit;
using Xunit.Sdk;

namespace Netcd.Conformance.Packages.Chart;

/// <summary>
/// Does a kubelet's work for one pod of the chart. Image, command, user, environment, volumes and probes all come
/// from the objects in the API server.
/// </summary>
internal sealed class MemberPod : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly JsonNode _pod;
    private readonly Container _container;
    private readonly string[] _command;
    private Component? _process;

    /// <param name="images">The images.</param>
    /// <param name="host">The pod's network, which this object closes.</param>
    /// <param name="name">The pod's name.</param>
    /// <param name="pod">The pod's specification.</param>
    /// <param name="claim">The folder behind a PersistentVolumeClaim that the specification names.</param>
    public MemberPod(BuiltImages images, ControlPlaneHost host, string name, JsonNode pod, string claim)
    {
        (Host, Name, _pod) = (host, name, pod);
        _container = new Container(images, $"{Spec["image"]}".Split(':')[1]) { UserId = $"{pod["securityContext"]!["runAsUser"]}" };
        _command = [.. Spec["command"]!.AsArray().GetValues<string>()];
        foreach (var variable in Spec["env"]!.AsArray())
        {
            var value = $"{variable!["valueFrom"]?["fieldRef"]?["fieldPath"]}" == "metadata.name" ? name : $"{variable["value"]}";
            _container.Variables.Add($"{variable["name"]}={value}");
            _command = [.. _command.Select(word => word.Replace($"$({variable["name"]})", value, StringComparison.Ordinal))];
        }

        foreach (var mount in Spec["volumeMounts"]!.AsArray())
        {
            var folder = Directory.CreateDirectory(VolumeOf($"{mount!["name"]}")).FullName;
            var isClaim = pod["volumes"]!.AsArray()
                .Any(volume => $"{volume!["name"]}" == $"{mount["name"]}" && volume["persistentVolumeClaim"] is not null);
            _container.Mount(isClaim ? claim : folder, $"{mount["mountPath"]}", isWritable: mount["readOnly"] is null);
        }

        _container.Mount("/etc/hosts", "/etc/hosts");
    }

    public ControlPlaneHost Host { get; }

    public string Name { get; }

    /// <summary>The output since the last start.</summary>
    public string Log => _process!.ReadLog();

    public bool HasExited => _process!.HasExited;

    private JsonNode Spec => _pod["containers"]![0]!;

    public string VolumeOf(string name) => _directory.File(name);

    /// <param name="objects">The Secrets and ConfigMaps of the namespace.</param>
    public async Task FillVolumesAsync(JsonArray objects)
    {
        foreach (var volume in _pod["volumes"]!.AsArray().Where(volume => (volume!["secret"] ?? volume["configMap"]) is not null))
        {
            var source = volume!["secret"] ?? volume["configMap"]!;
            var found = objects.Single(one => $"{one!["metadata"]!["name"]}" == $"{source["secretName"] ?? source["name"]}");
            foreach (var (key, value) in found!["data"]!.AsObject())
            {
                var file = Path.Combine(VolumeOf($"{volume["name"]}"), key);

                // Like a kubelet, replace each file at once, because a script may be reading it.
                await File.WriteAllBytesAsync(
                    file + ".new", volume["secret"] is null ? Encoding.UTF8.GetBytes($"{value}") : Convert.FromBase64String($"{value}"));
                await Host.RunAsync(
                    "install", "-m", Convert.ToString((int)source["defaultMode"]!, 8), "-g", $"{_pod["securityContext"]!["fsGroup"]}", file + ".new", file + ".next");
                File.Move(file + ".next", file, overwrite: true);
                File.Delete(file + ".new");
            }
        }

        await Host.RunAsync("chgrp", [$"{_pod["securityContext"]!["fsGroup"]}", .. Directory.GetDirectories(_directory.Path)]);
        await Host.RunAsync("chmod", "g+ws", VolumeOf("data"), VolumeOf("tmp"));
    }

    public void Start()
    {
        File.Delete(_directory.File("log"));
        _process = _container.Start(Host, _directory.File("log"), _command);
    }

    public async Task StopAsync(string signal = "TERM")
    {
        if (_process is not null)
        {
            await Container.StopAsync(_process, signal);
            _process = null;
        }
    }

    public async Task LoseVolumeAsync()
    {
        await StopAsync("KILL");
        await Host.RunAsync("find", VolumeOf("data"), "-mindepth", "1", "-delete");
    }

    /// <summary>Runs a command that must succeed, like <c>kubectl exec</c>.</summary>
    public async Task<string> ExecAsync(string command) => (await TryExecAsync(command)).Success;

    public Task<ProcessResult> TryExecAsync(string command) => _container.RunAsync(Host, "sh", "-ec", command);

    /// <summary>Ends the pod. Only its persistent volume is left for the next one of its name.</summary>
    public async Task DeleteAsync()
    {
        await StopAsync();
        await Host.RunAsync("find", VolumeOf("tmp"), "-mindepth", "1", "-delete");
    }

    /// <param name="kind">One of startup, liveness and readiness.</param>
    public async Task<bool> ProbeAsync(string kind)
    {
        Assert.False(_process!.HasExited, Log);
        var request = Spec[$"{kind}Probe"]!["httpGet"]!;
        var port = Spec["ports"]!.AsArray().Single(one => $"{one!["name"]}" == $"{request["port"]}")!["containerPort"];
        var url = $"http://{Host.AddressOf(1)}:{port}{request["path"]}";
        return (await ProcessRunner.RunAsync("curl", ["-sf", "--noproxy", "*", "--max-time", "1", url])).ExitCode == 0;
    }

    public async Task WaitReadyAsync()
    {
        try
        {
            await ControlPlane.UntilAsync($"{Name} is not ready", () => ProbeAsync("readiness"));
        }
        catch (TrueException problem)
        {
            throw new TimeoutException(Log, problem);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync("KILL");
        await Host.DisposeAsync();
        _container.Dispose();
        _directory.Dispose();
    }
}
