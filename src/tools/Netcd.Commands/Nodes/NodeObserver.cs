using Netcd.CommandLine;
using Netcd.Disk;
using Netcd.Doctor.Results;
using Netcd.Doctor.Stopped;
using Netcd.Doctor.Witnesses;
using Netcd.Offline;
using Netcd.Offline.Observing;
using Netcd.Offline.Reading;
using Netcd.Setup.Nodes;

namespace Netcd.Commands.Nodes;

/// <summary>Looks at the process, ports, disk, files and log of this machine's member. It changes nothing.</summary>
public static class NodeObserver
{
    private static NodeFiles Files => NodeFiles.OfMachine;

    /// <summary>What cannot be seen in time, or by this user, is listed as unchecked.</summary>
    /// <param name="member">The member.</param>
    /// <param name="console">Has the variables with which other programs are found.</param>
    /// <param name="timeout">The time for everything. A member that starts meanwhile waits that long at most.</param>
    public static async Task<NodeObservation> ObserveAsync(NodeMember member, ProgramConsole console, TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout);
        var seen = new NodeObservation(member.Name, EndpointOf(member));
        var process = FindProcess(member, seen);

        // Each may meet a disk that hangs, and then must not hold up the other.
        var log = TryAsync(
            $"the log of {member.Name}",
            async () => LogErrors.Of(await NodeLog.ReadAsync(member, process, console, deadline.Token), seen),
            "",
            deadline.Token);
        var disk = TryAsync(
            $"the files of {member.Name}",
            () => Task.FromResult(WithFiles(member, seen, deadline.Token)),
            "; raise --command-timeout, or run etcdutl doctor",
            deadline.Token);
        var ((ofLog, noLog), (ofDisk, noDisk)) = (await log, await disk);
        var (whole, errors) = (ofDisk ?? seen, ofLog?.Errors ?? []);
        return whole with
        {
            Ending = ofLog?.Ending,
            Errors = errors,
            Report = whole.IsStopped ? null : LogErrors.ReportOf(errors, TimeProvider.System.GetUtcNow()) with
            {
                MemberId = whole.MemberId, FreeBytes = whole.Report?.FreeBytes,
            },
            Unchecked = [.. seen.Unchecked, .. noLog, .. noDisk],
        };
    }

    private static string EndpointOf(NodeMember member)
    {
        try
        {
            return NodeAccess.TextOf(new NodeAccess(member, Files).Endpoint);
        }
        catch (NodeException)
        {
            return "";
        }
    }

    // Under k3s the member has no process of its own, and a user cannot see that of another.
    private static int? FindProcess(NodeMember member, NodeObservation seen)
    {
        try
        {
            if (MemberProcesses.Of(member, Files) is [var id, ..])
            {
                seen.SuspendedProcess = MemberProcesses.IsSuspended(id, Files) ? id : null;
                return id;
            }

            var holders = MemberProcesses.AtPorts(member, Files).Distinct().ToList();
            seen.IsStopped = !member.IsInContainer
                && member.PeerListeners.All(url => !Files.MayListen(url) || holders.Exists(one => one.Url == url));
            seen.TakenPorts =
                [.. holders.Select(static one => $"Process {one.Id} ({one.Program}) listens at {one.Url.Authority}.")];
        }
        catch (NodeException problem)
        {
            seen.Unchecked = [new SkippedCheck($"the process of {member.Name}", problem.Message)];
        }

        return null;
    }

    private static NodeObservation WithFiles(NodeMember member, NodeObservation seen, CancellationToken deadline)
    {
        var (data, log) = (member.DataDirectory, member.WalDirectory);
        var tools = new OfflineTools(RealDisk.Instance)
        {
            Progress = (_, _, _) => deadline.ThrowIfCancellationRequested(),
        };

        // The pods of RKE2 may run as another user, and so may a member of an unknown layout.
        var user = member.Settings.User is { Length: > 0 } named ? named
            : member.Layout is NodeLayout.Rke2 or NodeLayout.Other ? ""
            : "0";
        var files = seen.IsStopped ? DirectoryObserver.Observe(tools, data, log, user) : null;
        bool Has(ObstacleKind kind) => files?.Obstacles.Any(one => one.Kind == kind) == true;
        if (Has(ObstacleKind.Unreadable) && !Environment.IsPrivilegedProcess)
        {
            throw new NodeException("this user may not read them; use sudo");
        }

        return seen with
        {
            MemberId = StoredIdentity.Read(data, log)?.MemberId ?? "",
            Report = new("", "") { FreeBytes = DirectoryObserver.FreeBytesOf(new(data, log is "" ? null : log)) },
            IsStopped = seen.IsStopped && !Has(ObstacleKind.InUse),
            Files = Has(ObstacleKind.InUse) ? null : files,
        };
    }

    private static async Task<(NodeObservation? Seen, SkippedCheck[] Failure)> TryAsync(
        string subject, Func<Task<NodeObservation>> look, string ifLate, CancellationToken deadline)
    {
        try
        {
            var work = Task.Factory.StartNew(look, deadline, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            return (await work.Unwrap().WaitAsync(deadline), []);
        }
        catch (Exception problem) when (problem is NodeException or OfflineException or IOException
            or UnauthorizedAccessException or OperationCanceledException)
        {
            var reason = deadline.IsCancellationRequested ? $"it took too long{ifLate}" : problem.Message;
            return (null, [new SkippedCheck(subject, reason)]);
        }
    }
}
