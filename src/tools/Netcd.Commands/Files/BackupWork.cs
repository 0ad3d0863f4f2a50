using System.Globalization;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.CommandLine.Start;
using Netcd.Commands.Nodes;
using Netcd.Disk;
using Netcd.Doctor.Results;
using Netcd.Offline.Backups;

namespace Netcd.Commands.Files;

/// <summary>
/// The snapshot commands that exist in both etcdutl and etcdctl 3.5. Source: etcdutl/etcdutl/snapshot_command.go and
/// printer*.go.
/// </summary>
public static class BackupWork
{
    private static readonly string[] StatusTitles = ["hash", "revision", "total keys", "total size", "version"];

    /// <param name="format">A value of <c>--write-out</c>.</param>
    public static Task StatusAsync(Invocation invocation, string format)
    {
        if (invocation.Arguments.Count != 1)
        {
            throw new ExitException(ExitCodes.BadArguments, "snapshot status requires exactly one argument");
        }

        return OfflineWork.RunAsync(
            invocation,
            tools =>
            {
                var status = BackupStatusReader.Read(tools, invocation.Arguments[0]);
                Print(invocation.Console, invocation.Release, format, status);
            });
    }

    /// <summary>Adds the flags of a restore, except the data directory, which the tools describe differently.</summary>
    /// <param name="memoryMapSize">The default of <c>--initial-memory-map-size</c>, which has no effect.</param>
    public static void AddRestoreFlags(FlagSet flags, ulong memoryMapSize)
    {
        AddClusterFlags(flags);
        flags.Bool(
            "skip-hash-check",
            false,
            "Ignore snapshot integrity hash value (required if copied from data directory)");
        flags.UInt64(
            "initial-memory-map-size",
            memoryMapSize,
            "Initial memory map size of the database in bytes. It uses the default value if not defined or defined to "
            + "0");
        flags.UInt64("bump-revision", 0, "How much to increase the latest revision after restore");
        flags.Bool(
            "mark-compacted",
            false,
            "Mark the latest revision after restore as the point of scheduled compaction "
            + "(required if --bump-revision > 0, disallowed otherwise)");
    }

    /// <summary>Adds the flags that describe the restored member and its cluster.</summary>
    public static void AddClusterFlags(FlagSet flags)
    {
        flags.String("wal-dir", "", "Path to the WAL directory (use --data-dir if none given)");
        flags.String(
            "initial-cluster",
            $"default={FlagDefaults.PeerUrl}",
            "Initial cluster configuration for restore bootstrap");
        flags.String(
            "initial-cluster-token",
            FlagDefaults.ClusterToken,
            "Initial cluster token for the etcd cluster during restore bootstrap");
        flags.String(
            "initial-advertise-peer-urls",
            FlagDefaults.PeerUrl,
            "List of this member's peer URLs to advertise to the rest of the cluster");
        flags.String("name", "default", "Human-readable name for this member");
    }

    /// <summary>Reads <c>--data-dir</c> and the flags of <see cref="AddClusterFlags"/>.</summary>
    public static RestoreOptions ClusterOptions(Invocation invocation, string backup) => new()
    {
        BackupPath = backup,
        Name = invocation.Text("name"),
        DataDirectory = invocation.Text("data-dir") is { Length: > 0 } data ? data : invocation.Text("name") + ".etcd",
        WalDirectory = SystemPath.Of(invocation.Text("wal-dir")),
        InitialCluster = invocation.Text("initial-cluster"),
        InitialClusterToken = invocation.Text("initial-cluster-token"),
        InitialAdvertisePeerUrls = invocation.Text("initial-advertise-peer-urls"),
    };

    public static async Task RestoreAsync(Invocation invocation)
    {
        if (invocation.Arguments.Count != 1)
        {
            throw new ExitException(ExitCodes.BadArguments, "snapshot restore requires exactly one argument");
        }

        var bump = invocation.Unsigned("bump-revision");
        if (bump > 0 != invocation.Bool("mark-compacted"))
        {
            throw new ExitException(
                ExitCodes.BadArguments, "--mark-compacted required if --revision-bump > 0");
        }

        var options = ClusterOptions(invocation, invocation.Arguments[0]) with
        {
            SkipHashCheck = invocation.Bool("skip-hash-check"),
            InitialMemoryMapSize = invocation.Unsigned("initial-memory-map-size"),
            BumpRevision = bump,
        };
        OpenSsl.Require();
        await OfflineWork.RunInterruptiblyAsync(
            invocation, (tools, cancellation) => new BackupRestore(tools, options).RunAsync(cancellation));

        // Go's tools print nothing here, and scripts may rely on that.
        if (invocation.Console.IsErrorTerminal)
        {
            foreach (var step in StepsAfterRestore(invocation))
            {
                invocation.Console.WriteErrorLine(
                    $"\n{VisibleText.Of(step.Text)}{(step.Command is { } line ? $"\n  {VisibleText.Of(line)}" : "")}");
            }
        }
    }

    /// <summary>Returns how this machine's member gets to run on the restored data.</summary>
    public static IEnumerable<Remedy> StepsAfterRestore(Invocation invocation) =>
        NodeSteps.AfterRestore(invocation.Console, ClusterOptions(invocation, ""), invocation.Changed("name"));

    private static void Print(ProgramConsole console, ToolsRelease release, string format, BackupStatus status)
    {
        string[] cells =
        [
            status.Hash.ToString("x", CultureInfo.InvariantCulture),
            status.Revision.ToString(CultureInfo.InvariantCulture),
            status.TotalKeys.ToString(CultureInfo.InvariantCulture),
            HumanBytes.Format((ulong)status.TotalSizeBytes),
            .. release.HasLongStatus ? [status.Version] : Array.Empty<string>(),
        ];
        switch (format)
        {
            case "simple":
                console.WriteLine(string.Join(", ", cells));
                break;
            case "fields":
                console.WriteLine($"\"Hash\" : {status.Hash}");
                console.WriteLine($"\"Revision\" : {status.Revision}");
                console.WriteLine($"\"Keys\" : {status.TotalKeys}");
                console.WriteLine($"\"Size\" : {status.TotalSizeBytes}");
                console.Write(release.HasLongStatus ? $"\"Version\" : {status.Version}\n" : "");
                break;
            case "json":
                var json = new GoJsonWriter().BeginObject()
                    .Name("hash").Number((ulong)status.Hash)
                    .Name("revision").Number(status.Revision)
                    .Name("totalKey").Number(status.TotalKeys)
                    .Name("totalSize").Number(status.TotalSizeBytes);
                if (release.HasLongStatus || (release.HasAllJsonFields && status.Version.Length > 0))
                {
                    json.Name("version").String(status.Version);
                }

                console.WriteLine(json.EndObject().ToString());
                break;
            case "table":
                console.Write(BoxTable.Format(StatusTitles[..cells.Length], [cells], release.Tables));
                break;
            default:
                throw new ExitException(
                    ExitCodes.BadFeature,
                    format == "protobuf"
                        ? "protobuf not supported as output format"
                        : "unsupported output format");
        }
    }
}
