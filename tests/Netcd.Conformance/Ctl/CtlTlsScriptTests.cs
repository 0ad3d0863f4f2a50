using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Ctl;

/// <summary>Scripts in which the tool and the server use certificates.</summary>
public sealed class CtlTlsScriptTests
{
    [Theory]
    [InlineData("kv", CtlTool.Netcd, ServerKind.Go)]
    [InlineData("kv", CtlTool.Go, ServerKind.Netcd)]
    [InlineData("cluster", CtlTool.Netcd, ServerKind.Go)]
    [InlineData("cluster", CtlTool.Netcd, ServerKind.Netcd)]
    public async Task A_script_has_the_same_results_with_certificates_on_both_sides(
        string name, CtlTool tool, ServerKind server)
    {
        var script = CtlScript.Read(name);
        var expected = await CtlRun.OfGoAsync(name, isTls: true);
        CtlRun.AssertSame(expected, await CtlRun.RunAsync(script, tool, server, isTls: true));
    }
}
