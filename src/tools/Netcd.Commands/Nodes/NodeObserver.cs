using Netcd.CommandLine;
using Netcd.Disk;
using Netcd.Disk.Unsafe;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Stopped;
using Netcd.Offline;
using Netcd.Offline.Observing;
using Netcd.Offline.Reading;
using Netcd.Setup.Nodes;

namespace Netcd.Commands.Nodes;

/// <summary>Looks at the process, ports, disk, files and log of this machine's member. It changes nothing.</summary>
public static class NodeObserver
{
    // A member that ends may write for a moment after its last line.
    private const double LastWriteSeconds = 2;

    private static NodeFiles Files => NodeFiles.OfMachine;

    /// <summary>What cannot be seen in time, or by this user, is listed as unchecked.</summary>
    /// <param name="member">The member.</param>
    /// <param name="console">Has the variables with which other programs are found.</param>
    /// <param name="timeout">The time for everything. A member that starts meanwhile waits that long at most.</param>
    public static async Task<NodeObservation> ObserveAsync(NodeMember member, ProgramConsole console, TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout);
        var seen = new NodeObservation(member.Name, EndpointOf(member));

        // A script or a container may give the member other settings and files than those that are seen here.
        var doubt = member.Layout != NodeLayout.Other ? member.Doubt
            : Directory.Exists(member.DataDirectory) ? ""
            : $"{member.DataDirectory} does not exist, and may be a path in a container";
        seen.Unchecked = doubt is "" ? [] : [new SkippedCheck($"the process and the files of {member.Name}", doubt)];
        var process = doubt is "" ? FindProcess(member, seen) : null;

        // Each may meet a disk that hangs, and then must not hold up the other.
        var reading = TryAsync(
            $"the log of {member.Name}",
            () => NodeLog.ReadAsync(member, process, console, deadline.Token),
            "",
            deadline.Token);
        var (disk, noDisk) = doubt is not "" ? (null, []) : await TryAsync(
            $"the files of {member.Name}",
            () => Task.FromResult(ReadDisk(member, seen.IsStopped, deadline.Token)),
            "; raise --command-timeout, or run etcdutl doctor",
            deadline.Token);
        var (found, noLog) = await reading;

        // Files that were written or moved here after the log's last line are not those that it is about.
        var log = found is null || (seen.IsStopped && disk?.Changed > found.End?.AddSeconds(LastWriteSeconds))
            ? LogErrors.None
            : found;
        var isStopped = seen.IsStopped && disk is not { IsInUse: true };
        return seen with
        {
            MemberId = disk?.MemberId ?? "",
            IsStopped = isStopped,
            Files = isStopped ? disk?.Files : null,
            Ending = log.Ending,
            Errors = log.Errors,
            Report = isStopped ? null : log.Report(TimeProvider.System.GetUtcNow()) with
            {
                MemberId = disk?.MemberId ?? "",
                FreeBytes = disk?.FreeBytes,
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

    private static SeenDisk ReadDisk(NodeMember member, bool isStopped, CancellationToken deadline)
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
        var files = isStopped ? DirectoryObserver.Observe(tools, data, log, user) : null;
        bool Has(ObstacleKind kind) => files?.Obstacles.Any(one => one.Kind == kind) == true;
        if (Has(ObstacleKind.Unreadable) && !Environment.IsPrivilegedProcess)
        {
            throw new NodeException("this user may not read them; use sudo");
        }

        return new(
            StoredIdentity.Read(data, log)?.MemberId ?? "",
            DirectoryObserver.FreeBytesOf(new(data, log is "" ? null : log)),
            files,
            files?.Log is null ? null : new[] { data, $"{data}/member" }.Select(FileIdentity.Since)
                .Append(DirectoryObserver.LastWriteOf(files)).Max(),
            Has(ObstacleKind.InUse));
    }

    private static async Task<(T? Seen, SkippedCheck[] Failure)> TryAsync<T>(
        string subject, Func<Task<T>> look, string ifLate, CancellationToken deadline)
        where T : class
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

    private sealed record SeenDisk(
        string MemberId, long? FreeBytes, DirectoryObservations? Files, DateTimeOffset? Changed, bool IsInUse);
}
