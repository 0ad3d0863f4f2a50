using Netcd.CommandLine;
using Netcd.Commands.Files;
using Netcd.Offline;
using Netcd.Utl.Output;

namespace Netcd.Utl.Commands;

/// <summary>Common code of the commands that dump a file.</summary>
internal static class DumpWork
{
    /// <summary>Returns the path to dump, which must be the only argument.</summary>
    internal static string PathOf(Invocation invocation, string command) => invocation.Arguments.Count == 1
        ? invocation.Arguments[0]
        : throw new ExitException(ExitCodes.BadArguments, $"{command} requires exactly one argument");

    /// <param name="dump">Writes all readable records, and returns the damage.</param>
    internal static Task RunAsync(Invocation invocation, Func<OfflineTools, TextWriter, IReadOnlyList<string>> dump) =>
        OfflineWork.RunAsync(invocation, tools =>
        {
            using var output = new ConsoleWriter(invocation.Console);
            var damage = dump(tools, output);
            if (damage.Count > 0)
            {
                throw new ExitException(ExitCodes.Error, $"damaged: {string.Join("; ", damage)}");
            }
        });
}
