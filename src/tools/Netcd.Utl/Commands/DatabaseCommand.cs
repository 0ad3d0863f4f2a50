using Netcd.CommandLine;
using Netcd.Offline.Dump;
using Netcd.Utl.Output;

namespace Netcd.Utl.Commands;

/// <summary><c>db dump</c>, which etcd does not have.</summary>
internal static class DatabaseCommand
{
    internal static Command Create() =>
        new Command("db <subcommand>", "Shows the contents of database files").Add(Dump());

    private static Command Dump()
    {
        var command = new Command("dump <filename or data-dir>", "Prints the buckets and their records")
        {
            Description = "The file is a snapshot, or the file member/snap/db of a data directory that no member uses. "
                + "If the file is damaged, everything before the damage is printed.",
            Run = RunAsync,
        };
        var flags = command.Flags;
        flags.List("bucket", [], "Only records of these buckets, e.g. key,lease");
        flags.String("key", "", "Only revisions of this key, in bucket key");
        flags.String("prefix", "", "Only revisions of keys with this prefix, in bucket key");
        flags.Int64("start-rev", 0, "First revision to print, in bucket key");
        flags.Int64("end-rev", 0, "Last revision to print, in bucket key (default: the latest)");
        flags.Int64("limit", 0, "Maximum number of records to print of each bucket");
        flags.Bool("keys-only", false, "Do not print values");
        flags.Bool("full", false, "Do not shorten long values");
        return command;
    }

    private static Task RunAsync(Invocation invocation)
    {
        var path = DumpWork.PathOf(invocation, "db dump");
        var end = invocation.Number("end-rev");
        var options = new DatabaseDumpOptions
        {
            Path = path,
            Buckets = invocation.List("bucket"),
            Key = invocation.Changed("key") ? invocation.Text("key") : null,
            Prefix = invocation.Changed("prefix") ? invocation.Text("prefix") : null,
            StartRevision = invocation.Number("start-rev"),
            EndRevision = end > 0 ? end : long.MaxValue,
            Limit = invocation.Number("limit"),
            KeysOnly = invocation.Bool("keys-only"),
            IsFull = invocation.Bool("full"),
            IsJson = OutputFormats.IsJson(invocation),
        };
        return DumpWork.RunAsync(invocation, (tools, output) => new DatabaseDump(tools, options, output).Run());
    }
}
