using Netcd.Conformance.Auth;
using Netcd.Conformance.Histories;
using Netcd.Conformance.Kubernetes;
using Netcd.Conformance.Kubernetes.Load;
using Netcd.Conformance.Scenes;
using Netcd.Conformance.Trust;
using Netcd.TestKit;

namespace Netcd.Conformance;

/// <summary>
/// The entry point of <c>tools/histories</c>, <c>tools/kubernetes</c>, <c>tools/compare-trust</c> and three benchmarks
/// of <c>bench/run</c>. The first argument selects the program.
/// </summary>
internal static class EntryPoint
{
    public static async Task<int> Main(string[] arguments)
    {
        UserSettings.Drop();
        return arguments switch
        {
            ["faults", .. var rest] => await SceneProgram.RunAsync(rest),
            ["kubernetes", .. var rest] => await KubernetesProgram.RunAsync(rest),
            ["kubernetes-load", .. var rest] => await LoadProgram.RunAsync(rest),
            ["logins"] => await LoginRateProgram.RunAsync(),
            ["trust", .. var rest] => await TrustProgram.RunAsync(rest),
            _ => await HistoryProgram.RunAsync(arguments),
        };
    }
}
