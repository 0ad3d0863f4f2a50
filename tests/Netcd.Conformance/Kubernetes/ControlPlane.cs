using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Kubernetes;

/// <summary>
/// A Kubernetes control plane with kubeadm's own certificates and command lines: etcd, API server, controller manager
/// and scheduler. There are no kubelets, so pods are scheduled but never run. Disposing kills all processes.
/// </summary>
internal sealed class ControlPlane : IAsyncDisposable
{
    private const string ApiServerName = "kube-apiserver";

    private static readonly TimeSpan ReadyLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(100);

    private readonly TemporaryDirectory _directory;
    private readonly ControlPlaneHost _host;
    private readonly Kubeadm _kubeadm;
    private readonly IReadOnlyList<string> _memberFlags;
    private readonly Dictionary<string, Component> _components = new(StringComparer.Ordinal);

    private ControlPlane(TemporaryDirectory directory, ControlPlaneHost host, ControlPlaneOptions options)
    {
        _directory = directory;
        _host = host;
        _kubeadm = new Kubeadm(host, directory.Path, options.Kinds.Length);
        _memberFlags = options.MemberFlags;
    }

    /// <summary>The folder with data, certificates and logs.</summary>
    public string Folder => _directory.Path;

    /// <summary>The kubeconfig file of a user with all permissions.</summary>
    public string KubeconfigFile => Path.Combine(_kubeadm.Settings, "super-admin.conf");

    public Kubectl Kubectl => new(KubeconfigFile, Folder);

    public Component ApiServer => _components[ApiServerName];

    public Component ControllerManager => _components["kube-controller-manager"];

    /// <summary>Starts a new control plane and waits until the API server is ready.</summary>
    public static async Task<ControlPlane> StartAsync(ControlPlaneOptions options)
    {
        var directory = new TemporaryDirectory();
        var etc = Directory.CreateDirectory(directory.File("etc")).FullName;
        var plane = new ControlPlane(directory, await ControlPlaneHost.CreateAsync(etc, options.Kinds.Length), options);
        try
        {
            await plane.StartAllAsync(options);
            return plane;
        }
        catch (Exception problem)
        {
            var logs = string.Join('\n', plane._components.Select(one => $"== {one.Key}\n{Tail(one.Value.ReadLog())}"));
            await plane.DisposeAsync();
            throw new InvalidOperationException($"the control plane did not start: {problem.Message}\n{logs}", problem);
        }
    }

    /// <summary>Real etcdctl with the members as endpoints.</summary>
    public Etcdctl Etcdctl(params int[] members) =>
        new(string.Join(',', members.Select(_kubeadm.ClientUrl)), EtcdctlFlags);

    /// <summary>The etcdctl flags for the CA and a client certificate.</summary>
    public string[] EtcdctlFlags
    {
        get
        {
            var pki = Path.Combine(_kubeadm.Settings, "pki", "etcd");
            return
            [
                $"--cacert={pki}/ca.crt", $"--cert={pki}/healthcheck-client.crt", $"--key={pki}/healthcheck-client.key",
            ];
        }
    }

    /// <summary>The client URL of an etcd member.</summary>
    public string ClientUrl(int number) => _kubeadm.ClientUrl(number);

    /// <summary>An etcd member; the first has number 1.</summary>
    public Component Member(int number) => _components[MemberName(number)];

    /// <summary>Starts an etcd member on its data directory, without waiting until it is ready.</summary>
    public async Task StartMemberAsync(int number, ServerKind kind, params string[] more)
    {
        var flags = await _kubeadm.MemberFlagsAsync(number, kind);
        await StartAsync(MemberName(number), Programs.Server(kind), [.. flags, .. _memberFlags, .. more]);
    }

    /// <summary>Starts the API server again after it has ended, and waits until it is ready.</summary>
    public async Task RestartApiServerAsync(params string[] more)
    {
        await StartAsync(ApiServerName, KubernetesPrograms.PathOf(ApiServerName), [.. _kubeadm.FlagsOf(ApiServerName), .. more]);
        await WaitReadyAsync();
    }

    /// <summary>Waits until the API server is ready, which includes its connection to etcd.</summary>
    public Task WaitReadyAsync() => UntilAsync("the API server is not ready", async () =>
    {
        // The controller manager and the scheduler may exit: they do if they lose their leases while etcd is down, and a
        // kubelet would restart them.
        Assert.False(ApiServer.HasExited, $"{ApiServerName} has exited");
        return (await Kubectl.RunAsync("get", "--raw=/readyz")).ExitCode == 0;
    });

    /// <summary>Most conditions here start a program, which takes the processor from what they wait for. So the pauses grow.</summary>
    public static Task UntilAsync(string problem, Func<Task<bool>> condition) =>
        Eventually.UntilAsync(problem, condition, ReadyLimit, static waited => PollPause * Math.Min(2 + (2 * waited.TotalSeconds), 10));

    public async ValueTask DisposeAsync()
    {
        // Each component depends on those that were started before it.
        foreach (var component in _components.Values.Reverse())
        {
            await component.DisposeAsync();
        }

        await _host.DisposeAsync();
        _directory.Dispose();
    }

    private static string MemberName(int number) => $"etcd-{number}";

    private static string Tail(string log) => log[Math.Max(0, log.Length - 4000)..];

    private async Task StartAllAsync(ControlPlaneOptions options)
    {
        var flags = new Dictionary<string, string>(options.ApiServerFlags, StringComparer.Ordinal);
        if (options.EncryptsSecrets)
        {
            flags["encryption-provider-config"] = await WriteEncryptionAsync();
        }

        await _kubeadm.CreateAsync(flags);
        foreach (var (index, kind) in options.Kinds.Index())
        {
            await (options.JoinsLearners ? JoinAsync(index + 1, kind) : StartMemberAsync(index + 1, kind));
        }

        foreach (var name in new[] { ApiServerName, "kube-controller-manager", "kube-scheduler" })
        {
            var more = name == ApiServerName ? [] : options.ControllerFlags;
            await StartAsync(name, KubernetesPrograms.PathOf(name), [.. _kubeadm.FlagsOf(name), .. more]);
            if (name == ApiServerName)
            {
                await WaitReadyAsync();
            }
        }
    }

    private async Task JoinAsync(int number, ServerKind kind)
    {
        string PeerUrl(int one) => $"https://{_host.AddressOf(one)}:2380";
        var cluster = "--initial-cluster=" + string.Join(',', Enumerable.Range(1, number).Select(one => $"cp{one}={PeerUrl(one)}"));
        if (number == 1)
        {
            await StartMemberAsync(number, kind, cluster);
            return;
        }

        var (first, urls) = (Etcdctl(1), $"--peer-urls={PeerUrl(number)}");
        var added = await first.OkAsync("member", "add", $"cp{number}", "--learner", urls);
        var id = added.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];

        // Earlier releases cannot promote a learner that they have updated, so they update the voter.
        var release = (await ProcessRunner.RunAsync(Programs.Server(kind), ["--version"])).Success.Split(' ', '\n')[2];
        if (Version.Parse(release) >= new Version(3, 5, 31))
        {
            await first.OkAsync("member", "update", id, urls);
        }

        await StartMemberAsync(number, kind, cluster, "--initial-cluster-state=existing");
        await UntilAsync("the learner is not promoted", async () => (await first.RunAsync("member", "promote", id)).ExitCode == 0);
        await first.OkAsync("member", "update", id, urls);
    }

    private async Task StartAsync(string name, string program, string[] flags)
    {
        if (_components.Remove(name, out var before))
        {
            Assert.True(before.HasExited, $"{name} runs already");
            await before.DisposeAsync();
        }

        _components[name] = Component.Start(_host, Path.Combine(Folder, $"{name}.log"), program, flags);
    }

    /// <summary>Writes the encryption settings for secrets, and returns their path on the host.</summary>
    public async Task<string> WriteEncryptionAsync()
    {
        var key = Convert.ToBase64String(Enumerable.Range(0, 32).Select(number => (byte)number).ToArray());
        Directory.CreateDirectory(_kubeadm.Settings);
        await File.WriteAllTextAsync(Path.Combine(_kubeadm.Settings, "encryption.yaml"), $$"""
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
            - resources: [secrets]
              providers:
              - secretbox: {keys: [{name: key1, secret: {{key}}}]}
              - identity: {}
            """);
        return "/etc/kubernetes/encryption.yaml";
    }
}
