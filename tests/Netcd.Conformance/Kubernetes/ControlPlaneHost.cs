using System.Diagnostics;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Kubernetes;

/// <summary>
/// A host for a control plane, made of a network namespace and a mount namespace with another <c>/etc</c>. kubeadm and
/// the components use their usual ports and paths there. The test reaches the host by its addresses. The kernel removes
/// the namespaces when the last process in them exits.
/// </summary>
internal sealed class ControlPlaneHost : IAsyncDisposable
{
    private const string Enter = "ip link set lo up && mount --bind \"$1\" /etc && echo ready && exec cat";

    private static int _made;

    private readonly Process _holder;
    private readonly string _subnet;
    private string? _link;

    private ControlPlaneHost(Process holder, string subnet)
    {
        _holder = holder;
        _subnet = subnet;
    }

    /// <summary>The command that runs a program on this host; the program and its flags follow.</summary>
    public IReadOnlyList<string> Runner => ["nsenter", $"--target={_holder.Id}", "--net", "--mount"];

    /// <param name="etc">The folder that is mounted on <c>/etc</c>.</param>
    /// <param name="addresses">The number of IP addresses.</param>
    public static async Task<ControlPlaneHost> CreateAsync(string etc, int addresses, bool keepsNames = false)
    {
        Needs.OwnNetwork();
        var number = Interlocked.Increment(ref _made);
        if (!keepsNames)
        {
            await File.WriteAllTextAsync(Path.Combine(etc, "hosts"), "127.0.0.1 localhost\n");
        }

        var start = new ProcessStartInfo(
            "setsid", ["unshare", "--net", "--mount", "--propagation=private", "sh", "-c", Enter, "sh", etc])
        {
            // The holder exits when this process closes the pipe or exits.
            RedirectStandardInput = true, RedirectStandardOutput = true,
        };
        var host = new ControlPlaneHost(
            Process.Start(start)!, $"10.{120 + (Environment.ProcessId % 80)}.{number % 250}");
        try
        {
            Assert.Equal("ready", await host._holder.StandardOutput.ReadLineAsync());
            await host.ConnectAsync($"kube{Environment.ProcessId % 1_000_000}x{number}", addresses);
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    /// <summary>One of the IP addresses; the first has number 1.</summary>
    public string AddressOf(int number) => $"{_subnet}.{number + 1}";

    /// <summary>Runs a program that must succeed on this host, and returns its output.</summary>
    public async Task<string> RunAsync(string program, params string[] arguments) =>
        (await ProcessRunner.RunAsync(Runner[0], [.. Runner.Skip(1), program, .. arguments])).Success;

    public async ValueTask DisposeAsync()
    {
        // Closing sockets keep the namespace and its link for minutes, and the next run may need the same name.
        if (Interlocked.Exchange(ref _link, null) is { } link)
        {
            await ProcessRunner.RunAsync("ip", ["link", "delete", link]);
        }

        if (!_holder.HasExited)
        {
            _holder.Kill();
            await _holder.WaitForExitAsync();
        }

        _holder.Dispose();
    }

    private async Task ConnectAsync(string link, int addresses)
    {
        await IpAsync($"link add {link} type veth peer name eth0 netns {_holder.Id}");
        _link = link;
        await IpAsync($"addr add {_subnet}.1/24 dev {link}");
        await IpAsync($"link set {link} up");
        for (var number = 1; number <= addresses; number++)
        {
            await RunAsync("ip", "addr", "add", $"{AddressOf(number)}/24", "dev", "eth0");
        }

        await RunAsync("ip", "link", "set", "eth0", "up");
    }

    private static async Task IpAsync(string arguments) =>
        _ = (await ProcessRunner.RunAsync("ip", arguments.Split(' '))).Success;
}
