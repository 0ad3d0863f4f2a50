using Netcd.CommandLine.Help;

namespace Netcd.Commands;

/// <summary>The groups and examples of the commands that both tools have.</summary>
/// <param name="tool">The program's name.</param>
/// <param name="from">The flag that selects the store, after a space; empty for a running cluster.</param>
public sealed class SharedHelp(string tool, string from)
{
    private const string Namespace = "/registry/namespaces/default";

    public HelpGroup Keys(params (string, string, string)[] more) => new("Look into the store",
    [
        Example("console", "", "Print an address to open in a browser, and serve it until Ctrl-C"),
        Example("du", " /registry", "Find the folders that take the most space"),
        Example("du", " /registry --history -w yaml", "Count old revisions too, and print YAML"),
        Example("history", $" {Namespace}", "Show how a key has changed"),
        Example("diff", " /registry/pods --rev=215..269", "Show what changed between two revisions"),
        .. more,
    ]);

    public HelpGroup Objects(params (string, string, string)[] more) => new("Objects of Kubernetes",
    [
        Example("k8s tour", "", "Get an overview of the cluster"),
        Example("k8s get", " pods,svc -n logging", "List the pods and services of a namespace"),
        Example("k8s ls", " configmaps", "List the keys of all config maps, with their sizes"),
        Example("k8s tree", " -A", "Show the owners of objects in all namespaces"),
        Example("k8s top", " --sort-by=writes", "Find the kinds that are written most often"),
        Example("k8s diff", " pods --rev=215..269", "Show how pods changed between two revisions"),
        Example("k8s check", " -n kube-system", "Look for broken objects in a namespace"),
        Example("k8s audit-secrets", "", "Find the secrets that anybody with a backup can read"),
        Example("k8s helm", "", "List the releases of Helm"),
        Example("k8s export", " -n logging", "Print the manifests that would create a namespace again"),
        ("k8s decode", "Save a stored value as YAML",
            $"{tool} get {Namespace}{from} --print-value-only | {tool} k8s decode > object.yaml"),
        ("k8s encode", "Turn YAML into the bytes of a value", $"{tool} k8s encode < object.yaml > object.bin"),
        .. more,
    ]);

    private (string, string, string) Example(string command, string arguments, string purpose) =>
        (command, purpose, $"{tool} {command}{arguments}{from}");
}
