using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Kubernetes;
using Netcd.Conformance.Packages.Images;

namespace Netcd.Conformance.Packages.Chart;

/// <summary>
/// The pods of the StatefulSet "netcd" in a namespace. Each has its own network namespace, with a link to a bridge on the
/// API server's host. <c>/etc/hosts</c> has their DNS names.
/// </summary>
internal sealed class MemberPods(ImagePlane plane, string space) : IAsyncDisposable
{
    private static int _made;

    private readonly int _network = Interlocked.Increment(ref _made);
    private int _replicas;

    public List<MemberPod> All { get; } = [];

    /// <summary>The pods that the StatefulSet wants now.</summary>
    public IEnumerable<MemberPod> Running => All.Take(_replicas);

    public IEnumerable<string> Endpoints => Running.Select(pod => $"https://{pod.Name}.netcd-members.{space}.svc.cluster.local:2379");

    /// <summary>For real etcdctl, with the client's Secret.</summary>
    public string[] ClientFlags => All[0].VolumeOf("client") is var secret
        ? [$"--cacert={secret}/ca.crt", $"--cert={secret}/tls.crt", $"--key={secret}/tls.key", $"--endpoints=https://netcd.{space}.svc:2379"]
        : [];

    public MemberPod this[int number] => All[number];

    /// <summary>The pod of the Deployment "netcd-backup"; null if none was asked for.</summary>
    public MemberPod? Backup { get; private set; }

    /// <summary>The folder of the backup's volume.</summary>
    public string Claim => plane.PathOf($"claim-{space}");

    private string Bridge => $"pods{_network}";

    private string Subnet => $"10.244.{_network}";

    public async Task CreateAsync(BuiltImages images, bool withBackup = false)
    {
        var set = (await plane.GetAsync(space, "statefulset/netcd"))["spec"]!;
        await plane.Host.RunAsync("sh", "-ec", $"ip link add {Bridge} up type bridge; ip addr add {Subnet}.1/24 dev {Bridge}");
        await plane.Host.RunAsync("install", "-d", "-m", "2775", "-g", $"{set["template"]!["spec"]!["securityContext"]!["fsGroup"]}", Claim);
        _replicas = (int)set["replicas"]!;
        for (var number = 0; number < _replicas; number++)
        {
            await AddAsync(images, $"netcd-{number}", number, set, All.Add);
        }

        if (withBackup)
        {
            var deployment = (await plane.GetAsync(space, "deployment/netcd-backup"))["spec"]!;
            await AddAsync(images, "netcd-backup", All.Count, deployment, pod => Backup = pod);
        }

        // Earlier pods of the namespace had other addresses.
        await File.WriteAllLinesAsync(
            plane.PathOf("etc/hosts"),
            (await File.ReadAllLinesAsync(plane.PathOf("etc/hosts"))).Where(line => !line.EndsWith($".{space}.svc", StringComparison.Ordinal)));
        await File.AppendAllLinesAsync(plane.PathOf("etc/hosts"), All.Select((_, number) => $"{HostLine(number)} netcd.{space}.svc"));
        await FillVolumesAsync();
    }

    /// <summary>
    /// Follows the StatefulSet's number of replicas as Kubernetes does: it starts or ends all pods at once. The other
    /// pods see the new ConfigMap only after that, so they meet new members that their list lacks.
    /// </summary>
    public async Task ScaleAsync(BuiltImages images)
    {
        var set = (await plane.GetAsync(space, "statefulset/netcd"))["spec"]!;
        var before = _replicas;
        _replicas = (int)set["replicas"]!;
        await Task.WhenAll(All.Take(before).Skip(_replicas).Select(pod => pod.DeleteAsync()));
        for (var number = All.Count; number < _replicas; number++)
        {
            await AddAsync(images, $"netcd-{number}", number, set, All.Add);
            await File.AppendAllLinesAsync(plane.PathOf("etc/hosts"), [HostLine(number)]);
        }

        var objects = (await plane.GetAsync(space, "secrets,configmaps"))["items"]!.AsArray();
        await Task.WhenAll(Running.Skip(before).Select(async pod =>
        {
            await pod.FillVolumesAsync(objects);
            pod.Start();
            await pod.WaitReadyAsync();
        }));
        await FillVolumesAsync();
    }

    public async Task FillVolumesAsync()
    {
        var objects = (await plane.GetAsync(space, "secrets,configmaps"))["items"]!.AsArray();
        foreach (var pod in All.Append(Backup).OfType<MemberPod>())
        {
            await pod.FillVolumesAsync(objects);
        }
    }

    /// <summary>Starts all pods at once, and waits until they are ready.</summary>
    public Task StartAsync()
    {
        All.ForEach(pod => pod.Start());
        return Task.WhenAll(All.Select(pod => pod.WaitReadyAsync()));
    }

    /// <summary>Runs real etcdctl with the name of the clients' Service and the client's Secret.</summary>
    public Task<string> EtcdctlAsync(params string[] arguments) =>
        plane.Host.RunAsync(Programs.GoEtcdctl, [.. ClientFlags, .. Etcdctl.Patience, .. arguments]);

    public async ValueTask DisposeAsync()
    {
        foreach (var pod in All.Append(Backup).OfType<MemberPod>())
        {
            await pod.DisposeAsync();
        }
    }

    private string HostLine(int number) =>
        $"{Subnet}.{number + 2} netcd-{number}.netcd-members.{space}.svc.cluster.local netcd-{number}";

    private async Task AddAsync(BuiltImages images, string name, int number, JsonNode owner, Action<MemberPod> keep)
    {
        var host = await ControlPlaneHost.CreateAsync(plane.PathOf("etc"), 1, keepsNames: number > 0);
        keep(new MemberPod(images, host, name, owner["template"]!["spec"]!, Claim));
        await host.RunAsync("sh", "-ec", $"""
            ip link add pod up type veth peer name {Bridge}x{number} netns {plane.ProcessId}
            ip addr add {Subnet}.{number + 2}/24 dev pod
            """);
        await plane.Host.RunAsync("ip", "link", "set", $"{Bridge}x{number}", "up", "master", Bridge);
    }
}
