using Netcd.Backup;
using Netcd.Backup.Replay;
using Netcd.Backup.Stores;
using Netcd.CommandLine;
using Netcd.Commands.Files;
using Netcd.Commands.Nodes;
using Netcd.Offline;
using Netcd.Offline.Backups;
using Netcd.Offline.Continuous;

namespace Netcd.Utl.Commands;

/// <summary>Restores a moment of a continuous backup.</summary>
internal static class RestoreCommand
{
    private const string Bump = "bump-revision";
    private const string Mark = "mark-compacted";
    private const string SkipHash = "skip-hash-check";

    private const string Description = """
        Creates a data directory with the keys, values, versions, revisions and leases of one moment of a continuous
        backup. "etcdctl backup list" shows the moments. Go etcd starts on the result too.

        --from also takes a snapshot or a data directory, even in a zip, tar, gzip, zstd or age file.

        The revision is then raised and the old ones are marked as compacted, so that clients with caches, such as
        those of Kubernetes, read everything again. The raft term is raised too, for Patroni. --bump-revision=0 raises
        neither.
        """;

    internal static Command Create()
    {
        var command = new Command(
            "restore --from {backup} --data-dir {output dir} [options]", "Restores any moment of a continuous backup")
        {
            // It does not count as an addition, so that "etcdutl re" still means it, and not the later "recover".
            Description = Description,
            Run = RunAsync,
        };
        var flags = command.Flags;
        flags.String(StoreFlags.From, "", "The backup: a directory, s3://BUCKET/PREFIX or a file").IsRequired = true;
        StoreFlags.AddEntry(flags);
        flags.String("data-dir", "", "Path to the output data directory").IsRequired = true;
        flags.UInt64(Bump, 0, "How much to raise the revision (default: to the next free billion)");
        flags.Bool(Mark, true, "Mark the old revisions as compacted, which a raised revision requires");
        flags.Bool(SkipHash, false, "Restore data that differs from its checksums, or from the cluster's hash");
        BackupWork.AddClusterFlags(flags);
        BackupFlags.AddMoment(flags);
        BackupFlags.AddIdentity(flags);
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        if (invocation.Arguments.Count > 0)
        {
            throw new ExitException(ExitCodes.BadArguments, "restore takes no arguments: name the backup with --from");
        }

        if (invocation.Changed(Mark) && invocation.Changed(Bump)
            && invocation.Bool(Mark) != invocation.Unsigned(Bump) > 0)
        {
            throw new ExitException(
                ExitCodes.BadArguments, $"--{Mark} needs --{Bump} above 0, and the other way round");
        }

        var request = BackupFlags.Request(invocation, TimeProvider.System);
        await OfflineWork.RunInterruptiblyAsync(
            invocation, (tools, cancellation) => RestoreAsync(invocation, request, tools, cancellation));
        invocation.Console.Show(BackupWork.StepsAfterRestore(invocation));
    }

    private static async Task RestoreAsync(
        Invocation invocation, PointRequest request, OfflineTools tools, CancellationToken cancellation)
    {
        var location = invocation.Text(StoreFlags.From);
        if (!BackupStores.IsBackup(location) && (File.Exists(location) || Directory.Exists($"{location}/member")))
        {
            await RestoreFileAsync(invocation, location, tools, cancellation);
            return;
        }

        using var archive = await BackupFlags.OpenAsync(invocation, location, cancellation);
        var point = await BackupFlags.FindAsync(invocation, archive, request, cancellation);
        var options = BackupWork.ClusterOptions(invocation, location) with
        {
            BumpRevision = invocation.Changed(Bump) || !invocation.Bool(Mark)
                ? invocation.Unsigned(Bump)
                : PointRestore.UsualBump(archive.Catalog, point.Revision),
            SkipHashCheck = invocation.Bool(SkipHash),
            AcceptsDamage = invocation.Bool(SkipHash),
        };

        // The other members get the flags that were given, and a revision in place of "the newest".
        var hasPeers = options.InitialCluster.Split(',').Select(static one => one.Split('=')[0]).Distinct().Count() > 1;
        point = hasPeers && request.Time is null ? point with { Time = null } : point;
        tools = tools with { Log = new WarningLog(invocation.Console) };
        var built = await new PointRestore(tools, archive, point, options).RunAsync(cancellation);
        Print(invocation.Console, point, options, built, hasPeers);
    }

    private static async Task RestoreFileAsync(
        Invocation invocation, string path, OfflineTools tools, CancellationToken cancellation)
    {
        var options = BackupWork.ClusterOptions(invocation, path) with { AcceptsDamage = invocation.Bool(SkipHash) };
        tools = tools with { Log = new WarningLog(invocation.Console) };
        var revision = await new FileRestore(tools, options, StoreFlags.FileOptions(invocation, path))
            .RunAsync(BumpOf, cancellation);
        invocation.Console.WriteLine($"Restored revision {revision} to {options.DataDirectory}");
        PrintBump(invocation.Console, revision, BumpOf(revision));

        ulong BumpOf(long latest) => invocation.Changed(Bump) || !invocation.Bool(Mark)
            ? invocation.Unsigned(Bump)
            : PointRestore.UsualBump(latest, latest);
    }

    private static void PrintBump(ProgramConsole console, long revision, ulong bump)
    {
        if (bump > 0)
        {
            console.WriteLine(
                $"The cluster continues at revision {(ulong)revision + bump}; older ones are marked as compacted");
            console.WriteLine(
                "If you restore again before this cluster is backed up, clients notice only with a higher "
                + $"--{Bump}, such as {(UInt128)(ulong)revision + bump + PointRestore.BumpStep}");
            console.WriteLine(RaisedTerm.Advice);
        }
        else
        {
            console.WriteLine("The raft term starts again. Restart clients that remember it, such as Patroni");
        }
    }

    private static void Print(
        ProgramConsole console, RestorePoint point, RestoreOptions options, BuiltPoint built, bool hasPeers)
    {
        foreach (var warning in built.Warnings)
        {
            console.WriteErrorLine($"Warning: {warning}");
        }

        console.WriteLine(
            $"Restored revision {point.Revision} of timeline {point.Span.Timeline} to {options.DataDirectory}, "
            + $"with {built.Leases.Count} lease{(built.Leases.Count == 1 ? "" : "s")}");
        if (point.Time is { } time)
        {
            console.WriteLine($"This was the state at {TimeText.Of(time)}");
        }

        PrintBump(console, point.Revision, options.BumpRevision);
        if (hasPeers)
        {
            var moment = point.Time is { } exact
                ? $"--{BackupFlags.Time}={exact.UtcDateTime:O}"
                : $"--{BackupFlags.Revision}={point.Revision}";
            console.WriteLine(
                $"Restore the other members with --{BackupFlags.Timeline}={point.Span.Timeline} {moment} "
                + $"--{Bump}={options.BumpRevision}");
        }
    }
}
