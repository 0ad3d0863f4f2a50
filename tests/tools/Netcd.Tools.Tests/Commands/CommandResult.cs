using System.Text;
using Netcd.CommandLine;
using Netcd.Inspect.Reading;

namespace Netcd.Commands.Tests;

/// <summary>The exit code and output of a command that ran in this process.</summary>
internal sealed record CommandResult(int Code, string Output, string Error)
{
    /// <param name="create">Creates the command that the first argument names.</param>
    /// <param name="store">The store that the command reads.</param>
    /// <param name="arguments">The command line.</param>
    public static async Task<CommandResult> RunAsync(
        Func<StoreOpener, Command> create, IStoreReader store, params string[] arguments)
    {
        using var output = new MemoryStream();
        using var error = new MemoryStream();
        using var console = new ProgramConsole(
            Stream.Null, output, error, new Dictionary<string, string>(StringComparer.Ordinal));
        var root = new Command("tool", "A tool.").Add(create(_ => ValueTask.FromResult(store)));
        root.PersistentFlags.String("write-out", "simple", "the format", 'w');
        var code = await new CommandLineProgram(root, new ProgramVersion("1", "1"), console).RunAsync(arguments);
        return new CommandResult(code, Encoding.UTF8.GetString(output.ToArray()), Encoding.UTF8.GetString(error.ToArray()));
    }
}
