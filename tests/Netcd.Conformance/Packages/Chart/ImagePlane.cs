using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Kubernetes;
using Netcd.Conformance.Packages.Images;
using Netcd.TestKit;

namespace Netcd.Conformance.Packages.Chart;

/// <summary>
/// A real API server whose etcd runs from the default image, with kubeadm's command line and certificates. The first
/// test starts it, and builds the chart and the manifests.
/// </summary>
public sealed class ImagePlane : IAsyncLifetime, IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private ControlPlaneHost? _host;
    private Container? _container;
    private Component? _member;
    private Component? _apiServer;
    private Task? _start;

    internal ControlPlaneHost Host => _host!;

    internal Container Container => _container!;

    /// <summary>The id of a process on <see cref="Host"/>.</summary>
    internal int ProcessId => _apiServer!.ProcessId;

    internal Kubectl Kubectl => new(Kubeconfig, _directory.Path);

    internal string Chart => PathOf($"netcd-{BuiltImages.Version}.tgz");

    private string Kubeconfig => PathOf("etc/kubernetes/super-admin.conf");

    /// <summary>A file that <c>packaging/kubernetes/build</c> made, or one in the host's <c>etc</c>.</summary>
    internal string PathOf(string name) => _directory.File(name);

    internal Task StartAsync(BuiltImages images) => _start ??= StartOnceAsync(images);

    internal Task<ProcessResult> HelmAsync(params string[] arguments) => ProcessRunner.RunAsync(
        "env", [$"KUBECONFIG={Kubeconfig}", $"HOME={_directory.Path}", KubernetesPrograms.PathOf("helm"), .. arguments]);

    /// <summary>Creates a namespace that accepts only pods without privileges.</summary>
    internal Task CreateNamespaceAsync(string name) => Kubectl.ApplyAsync($$"""
        apiVersion: v1
        kind: Namespace
        metadata:
          name: {{name}}
          labels: {pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/warn: restricted}
        """);

    internal async Task<JsonNode> GetAsync(string space, string name) =>
        JsonNode.Parse(await Kubectl.OkAsync("get", name, $"--namespace={space}", "--output=json"))!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await (_apiServer?.DisposeAsync() ?? ValueTask.CompletedTask);
        if (_member is not null)
        {
            await Container.StopAsync(_member, "KILL");
        }

        await (_host?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    public void Dispose()
    {
        _container?.Dispose();
        _directory.Dispose();
    }

    private async Task StartOnceAsync(BuiltImages images)
    {
        _ = KubernetesPrograms.PathOf("helm");
        _ = (await BuiltImages.BuildAsync("kubernetes", BuiltImages.Bin, _directory.Path)).Success;
        _host = await ControlPlaneHost.CreateAsync(Directory.CreateDirectory(PathOf("etc")).FullName, 1);
        var kubeadm = new Kubeadm(Host, _directory.Path, 1);
        await kubeadm.CreateAsync(new Dictionary<string, string>(StringComparer.Ordinal));
        var flags = await kubeadm.MemberFlagsAsync(1, ServerKind.Netcd);

        _container = new Container(images, BuiltImages.Tag);
        _container.Mount(PathOf("etc/kubernetes/pki/etcd"), "/etc/kubernetes/pki/etcd");
        _container.Mount(Directory.CreateDirectory(PathOf("cp1")).FullName, "/var/lib/etcd", isWritable: true);
        _member = _container.Start(Host, PathOf("etcd.log"), ["etcd", .. flags.Select(WithUsualDataDirectory)]);
        _apiServer = Component.Start(
            Host, PathOf("api.log"), KubernetesPrograms.PathOf("kube-apiserver"), kubeadm.FlagsOf("kube-apiserver"));
        await ControlPlane.UntilAsync("the API server is not ready", async () =>
        {
            Assert.False(_member.HasExited, _member.ReadLog());
            Assert.False(_apiServer.HasExited, _apiServer.ReadLog());
            return (await Kubectl.RunAsync("get", "--raw=/readyz")).ExitCode == 0;
        });
    }

    internal string WithUsualDataDirectory(string text) =>
        text.Replace(PathOf("cp1"), "/var/lib/etcd", StringComparison.Ordinal);
}
