using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Kubernetes;

/// <summary>The Kubernetes programs that <c>tools/get-kubernetes</c> installs.</summary>
internal static class KubernetesPrograms
{
    private static readonly string Folder = Path.Combine(Programs.Peers, "kubernetes", "bin");

    public static bool AreInstalled => File.Exists(Path.Combine(Folder, "kube-apiserver"));

    public static string PathOf(string name) => Needs.Download(Path.Combine(Folder, name), "tools/get-kubernetes");
}
