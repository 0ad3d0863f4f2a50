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

    public List<MemberPod> All { get; } = [];

    public MemberPod this[int number] => All[number];

    public async Task CreateAsync(BuiltImages images)
    {
        var set = (await plane.GetAsync(space, "statefulset/netcd"))["spec"]!;
        var (bridge, subnet) = ($"pods{_network}", $"10.244.{_network}");
        await plane.Host.RunAsync("sh", "-ec", $"ip link add {bridge} up type bridge; ip addr add {subnet}.1/24 dev {bridge}");
        for (var number = 0; number < (int)set["replicas"]!; number++)
        {
            var host = await ControlPlaneHost.CreateAsync(plane.PathOf("etc"), 1);
            All.Add(new MemberPod(images, host, $"netcd-{number}", set["template"]!["spec"]!));
            await host.RunAsync("sh", "-ec", $"""
                ip link add pod up type veth peer name {bridge}x{number} netns {plane.ProcessId}
                ip addr add {subnet}.{number + 2}/24 dev pod
                """);
            await plane.Host.RunAsync("ip", "link", "set", $"{bridge}x{number}", "up", "master", bridge);
        }

        await File.AppendAllLinesAsync(
            plane.PathOf("etc/hosts"),
            All.Select((pod, number) =>
                $"{subnet}.{number + 2} {pod.Name}.{set["serviceName"]}.{space}.svc.cluster.local {pod.Name} netcd.{space}.svc"));
        await FillVolumesAsync();
    }

    public async Task FillVolumesAsync()
    {
        var objects = (await plane.GetAsync(space, "secrets,configmaps"))["items"]!.AsArray();
        foreach (var pod in All)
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
    public Task<string> EtcdctlAsync(params string[] arguments)
    {
        var secret = All[0].VolumeOf("client");
        return plane.Host.RunAsync(
            Programs.GoEtcdctl,
            [
                $"--endpoints=https://netcd.{space}.svc:2379", $"--cacert={secret}/ca.crt", $"--cert={secret}/tls.crt",
                $"--key={secret}/tls.key", .. Etcdctl.Patience, .. arguments,
            ]);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var pod in All)
        {
            await pod.DisposeAsync();
        }
    }
}
