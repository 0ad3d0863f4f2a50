using System.Diagnostics;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Kubernetes;

/// <summary>Real kubectl for a user with all permissions.</summary>
/// <param name="kubeconfigFile">The file with the API server's address and the user's certificate.</param>
/// <param name="folder">The folder for kubectl's cache.</param>
internal sealed class Kubectl(string kubeconfigFile, string folder)
{
    public static string Program => KubernetesPrograms.PathOf("kubectl");

    private readonly Dictionary<string, string> _environment = new(StringComparer.Ordinal)
    {
        ["KUBECONFIG"] = kubeconfigFile, ["KUBECACHEDIR"] = Path.Combine(folder, "kubectl-cache"),
    };

    public Task<ProcessResult> RunAsync(params string[] arguments) => RunAsync("", arguments);

    /// <param name="input">The standard input, for <c>--filename=-</c>.</param>
    public Task<ProcessResult> RunAsync(string input, string[] arguments) =>
        ProcessRunner.RunAsync(Program, arguments, input, _environment);

    /// <summary>Runs a command that must succeed; returns its output.</summary>
    public async Task<string> OkAsync(params string[] arguments) => (await RunAsync(arguments)).Success;

    /// <summary>Creates or updates the objects of a manifest.</summary>
    public async Task ApplyAsync(string manifest) =>
        _ = (await RunAsync(manifest, ["apply", "--filename=-"])).Success;

    /// <summary>Applies a manifest on the server, which also takes objects above 256 KiB.</summary>
    public async Task ApplyOnServerAsync(string manifest) =>
        _ = (await RunAsync(manifest, ["apply", "--server-side", "--force-conflicts", "--filename=-"])).Success;

    /// <summary>Watches all objects of one kind in a namespace, including those that exist already.</summary>
    public KubectlWatch Watch(string space, string kind)
    {
        var start = new ProcessStartInfo(
            Program, ["get", kind, $"--namespace={space}", "--watch", "--output-watch-events", "--no-headers"]);
        foreach (var (name, value) in _environment)
        {
            start.Environment[name] = value;
        }

        return new KubectlWatch(start);
    }
}
