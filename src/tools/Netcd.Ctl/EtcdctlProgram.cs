using Netcd.CommandLine;
using Netcd.Ctl.Nodes;

namespace Netcd.Ctl;

/// <summary>Runs etcdctl and returns its exit code; source: etcdctl/main.go.</summary>
internal static class EtcdctlProgram
{
    private const string ApiVariable = "ETCDCTL_API";

    private static readonly ProgramVersion DefaultVersion = new("3.5.30", "3.5");

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, ProgramConsole console)
    {
        using (console)
        {
            var api = console.Environment.GetValueOrDefault(ApiVariable, "");
            if (api is not ("" or "3"))
            {
                console.WriteErrorLine($"unsupported API version: {api}");
                return ExitCodes.Error;
            }

            if (DetachedValue.Refusal(arguments) is { } refusal)
            {
                console.WriteErrorLine($"Error: {refusal}");
                return ExitCodes.BadArguments;
            }

            return await CommandLineProgram.RunToolAsync(arguments, console, release => Create(release, console));
        }
    }

    private static CommandLineProgram Create(ToolsRelease release, ProgramConsole console)
    {
        var version = release.Version ?? DefaultVersion;
        var root = CommandTree.Create(version);
        if (release.ShowsAdditionsOf(6))
        {
            LaterAdditions.Show(root, release);
        }

        return new CommandLineProgram(root, version, console)
        {
            RepeatsErrors = !release.HasNewMessages, OwnHelp = CtlHelp.Create,
        };
    }
}
