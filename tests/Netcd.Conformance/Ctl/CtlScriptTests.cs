using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Ctl;

/// <summary>
/// Runs the same commands with real etcdctl and netcd's, against real etcd and netcd. Output, exit codes and errors
/// must be the same in every output format. Each pair has its own class, so that they run in parallel.
/// </summary>
public abstract class CtlScriptTests(CtlTool tool, ServerKind server)
{
    public static TheoryData<string> Scripts => [.. CtlScript.Names()];

    [Theory]
    [MemberData(nameof(Scripts))]
    public async Task The_results_of_a_script_equal_those_of_real_etcdctl_and_etcd(string name)
    {
        var script = CtlScript.Read(name);
        var expected = await CtlRun.OfGoAsync(name);
        CtlRun.AssertSame(expected, await CtlRun.RunAsync(script, tool, server));
    }
}
