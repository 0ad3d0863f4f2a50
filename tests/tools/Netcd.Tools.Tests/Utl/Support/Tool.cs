using System.Text;
using Netcd.CommandLine;

namespace Netcd.Utl.Tests.Support;

/// <summary>Runs the whole command tree in process.</summary>
internal static class Tool
{
    internal static Task<(int Code, string Output, string Error)> RunAsync(params string[] arguments) =>
        RunAsAsync("", arguments);

    /// <summary>Runs with a value of <c>NETCD_TOOLS_VERSION</c>.</summary>
    internal static async Task<(int Code, string Output, string Error)> RunAsAsync(
        string release, params string[] arguments)
    {
        using var output = new MemoryStream();
        using var error = new MemoryStream();
        using var console = new ProgramConsole(
            Stream.Null,
            output,
            error,
            new Dictionary<string, string>(StringComparer.Ordinal) { [ToolsRelease.Variable] = release });
        var code = await UtlProgram.RunAsync(arguments, console);
        return (code, Encoding.UTF8.GetString(output.ToArray()), Encoding.UTF8.GetString(error.ToArray()));
    }
}
