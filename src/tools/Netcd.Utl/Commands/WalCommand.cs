using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Offline.Dump;
using Netcd.Utl.Output;

namespace Netcd.Utl.Commands;

/// <summary><c>wal dump</c>, which etcd does not have.</summary>
internal static class WalCommand
{
    internal static Command Create() =>
        new Command("wal <subcommand>", "Shows the contents of write-ahead logs").Add(Dump());

    private static Command Dump()
    {
        var command = new Command("dump <data-dir, wal-dir or segment>", "Prints the records of a log")
        {
            Description = "Prints entries in readable form, without passwords. If the log is damaged, everything "
                + "before the damage is printed. The log may belong to a running member.",
            Run = RunAsync,
        };
        var flags = command.Flags;
        flags.List("type", [], "Only records of these types: metadata, entry, state, crc, snapshot");
        flags.UInt64("start-index", 0, "Index of the first entry to print");
        flags.UInt64("end-index", 0, "Index of the last entry to print (default: the last entry of the log)");
        flags.UInt64("term", 0, "Only entries of this term");
        flags.String("contains", "", "Only entries whose text contains this, e.g. a key or a request name");
        flags.Bool("full", false, "Do not shorten long values");
        return command;
    }

    private static Task RunAsync(Invocation invocation)
    {
        var path = DumpWork.PathOf(invocation, "wal dump");
        var types = invocation.List("type");
        if (types.FirstOrDefault(type => !WalDumpOptions.TypeNames.Contains(type)) is { } unknown)
        {
            throw new ExitException(
                ExitCodes.BadArguments,
                $"unknown type of record \"{unknown}\", expected one of {string.Join(", ", WalDumpOptions.TypeNames)}");
        }

        var end = invocation.Unsigned("end-index");
        var options = new WalDumpOptions
        {
            Path = path,
            Types = types,
            StartIndex = new LogIndex(invocation.Unsigned("start-index")),
            EndIndex = new LogIndex(end > 0 ? end : ulong.MaxValue),
            Term = new Term(invocation.Unsigned("term")),
            Contains = invocation.Text("contains") is { Length: > 0 } part ? part : null,
            IsFull = invocation.Bool("full"),
            IsJson = OutputFormats.IsJson(invocation),
        };
        return DumpWork.RunAsync(invocation, (tools, output) => new WalDump(tools, options, output).Run());
    }
}
