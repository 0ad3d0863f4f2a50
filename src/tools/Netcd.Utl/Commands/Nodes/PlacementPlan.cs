using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Disk;
using Netcd.Disk.Unsafe;
using Netcd.Offline;
using Netcd.Setup.Nodes;

namespace Netcd.Utl.Commands.Nodes;

/// <summary><c>node restore</c>: runs the member on a data directory that a restore has written.</summary>
/// <remarks>
/// The data passes through <c>member.new</c> beside the old data, so that a full disk stops it before the old data has
/// moved. A note in the restored directory tells a repeated command where the data has gone.
/// </remarks>
internal sealed class PlacementPlan(string from, NodeMember member, SystemRunner runner)
{
    private const string From = "from";
    private const string Note = "moved-to";

    private string Source => $"{from}/member";

    private string Staged => StagedIn(member);

    private string Placed => $"{member.DataDirectory}/member";

    public static string StagedIn(NodeMember member) => $"{member.DataDirectory}/member.new";

    public static Command AddFlags(Command command)
    {
        command.Flags.String(From, "", "The --data-dir of the restore").IsRequired = true;
        return command;
    }

    public static NodePlan Of(Invocation invocation, SystemRunner runner)
    {
        var from = invocation.Text(From) is { Length: > 0 } given
            ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(SystemPath.Of(given)))
            : throw new ExitException(ExitCodes.BadArguments, $"--{From} must name a directory");
        var isWhole = Directory.Exists($"{from}/member");
        var movedTo = isWhole ? null
            : File.Exists($"{from}/{Note}") ? File.ReadAllText($"{from}/{Note}").TrimEnd('\n')
            : throw new NodeException($"{from} has no restored data. Nothing was changed");
        var member = NodeTarget.Select(invocation, one => one.DataDirectory == movedTo);
        return isWhole || member.DataDirectory == movedTo
            ? new PlacementPlan(from, member, runner).Make(isWhole) with { MovesData = true }
            : throw new NodeException($"the restored data has been moved to {movedTo}. Nothing was changed");
    }

    private NodePlan Make(bool isWhole)
    {
        var control = new MemberSwitch(member, runner);
        if (isWhole ? FileIdentity.AreSame(Source, Placed) : !Path.Exists(Staged))
        {
            var start = control.Start();
            NodeStep[] give = isWhole && start.Steps.Count > 0 ? [Give(Placed)] : [];
            return start with { Steps = [.. give, .. start.Steps] };
        }

        RequireFit(isWhole);
        var last = control.StartStopped(isAfterStop: true);
        return last with
        {
            Steps =
            [
                .. control.Stop().Steps,
                .. isWhole ? new NodeStep[] { new($"Move {Source} to {Staged}.", StageAsync) } : [],
                Give(Staged),
                .. MemberFiles.MoveAside(member),
                NodeStep.Of($"Move {Staged} to {Placed}.", () => MemberFiles.Move(Staged, Placed)),
                .. last.Steps,
            ],
        };
    }

    // With other peer URLs than its own, the member could be reached by no other.
    private void RequireFit(bool isWhole)
    {
        if (member.WalDirectory.Length > 0)
        {
            throw new NodeException($"{member} has a --wal-dir, so put its data in place by hand");
        }

        try
        {
            if (isWhole && MemberFiles.Of(from, "").Read().Log.Self is var self
                && !self.Listed.PeerUrls.Any(member.HasPeerUrl))
            {
                throw new NodeException(
                    $"{from} was restored for {self} at {string.Join(',', self.Listed.PeerUrls)}, and not for "
                    + $"{member}. Nothing was changed");
            }
        }
        catch (Exception problem) when (problem is OfflineException or CorruptionException)
        {
            throw new NodeException($"{problem.Message.TrimEnd('.')}. Nothing was changed");
        }

        if (isWhole && MemberFiles.IsInUse(from, ""))
        {
            throw new NodeException($"a member runs on {from}. Nothing was changed");
        }
    }

    private NodeStep Give(string path) => member.Settings.User is { Length: > 0 } user
        ? runner.Step(
        [
            "chown", "-R", $"{user}:", $"{member.DataDirectory}/",
            .. member.WalDirectory is "" ? [] : new[] { member.WalDirectory },
        ])
        : runner.Step("chown", "-R", $"--reference={member.DataDirectory}", path);

    private async Task StageAsync(CancellationToken cancellation)
    {
        RealDisk.Instance.CreateDirectory(member.DataDirectory);
        MemberFiles.Write($"{from}/{Note}", $"{member.DataDirectory}\n");
        try
        {
            MemberFiles.Move(Source, Staged);
        }
        catch (IOException) when (Directory.Exists(Source))
        {
            // It is on another file system. Only an unfinished copy of our own is deleted.
            var copy = $"{member.DataDirectory}/member.copying";
            await runner.RunAsync(["rm", "-rf", copy], cancellation);
            try
            {
                await runner.RunAsync(["cp", "-aT", Source, copy], cancellation);
            }
            catch (NodeException)
            {
                // The member needs the space for its old data.
                await runner.RunAsync(["rm", "-rf", copy], cancellation);
                throw;
            }

            await runner.RunAsync(["sync", "-f", copy], cancellation);
            MemberFiles.Move(copy, Staged);
            MemberFiles.Move(Source, $"{Source}.copied");
        }
    }
}
