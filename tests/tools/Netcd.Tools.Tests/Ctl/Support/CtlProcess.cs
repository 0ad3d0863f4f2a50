using System.Text;
using Netcd.CommandLine;

namespace Netcd.Ctl.Tests.Support;

/// <summary>Runs the whole command tree in process.</summary>
internal static class CtlProcess
{
    /// <param name="release">The value of <c>NETCD_TOOLS_VERSION</c>.</param>
    /// <param name="arguments">The command line.</param>
    internal static async Task<(int Code, string Output, string Error)> RunAsync(
        string release, params string[] arguments)
    {
        using var output = new MemoryStream();
        using var error = new MemoryStream();
        var code = await EtcdctlProgram.RunAsync(arguments, Console(release, output, error));
        return (code, Encoding.UTF8.GetString(output.ToArray()), Encoding.UTF8.GetString(error.ToArray()));
    }

    internal static ProgramConsole Console(string release, Stream output, Stream error) => new(
        Stream.Null,
        output,
        error,
        new Dictionary<string, string>(StringComparer.Ordinal)
        {
            [ToolsRelease.Variable] = release,
            ["ETCDCTL_DIAL_TIMEOUT"] = "60s",
        });
}
