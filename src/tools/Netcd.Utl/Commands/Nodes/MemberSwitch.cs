using System.Diagnostics;
using Netcd.Native.Signals;
using Netcd.Setup.Nodes;

namespace Netcd.Utl.Commands.Nodes;

/// <summary>Plans the stop and the start of a member.</summary>
internal sealed class MemberSwitch(NodeMember member, SystemRunner runner)
{
    private const string Systemctl = "systemctl";

    // A container that the runtime has been told to start needs a moment to appear.
    private static readonly TimeSpan PodStart = TimeSpan.FromSeconds(5);

    // As long as a kubelet waits before it kills a pod.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(100);

    private bool IsOfKubelet => member.Layout == NodeLayout.Kubeadm;

    private IReadOnlyList<int> Processes => MemberProcesses.Of(member, NodeFiles.OfMachine);

    private bool IsInUse => MemberFiles.IsInUse(member.DataDirectory, member.WalDirectory);

    private string LogDirectory =>
        member.WalDirectory is "" ? $"{member.DataDirectory}/member/wal" : member.WalDirectory;

    private bool HasLog =>
        Directory.Exists(LogDirectory) && Directory.EnumerateFileSystemEntries(LogDirectory, "*.wal").Any();

    /// <exception cref="NodeException">The process at the member's port is another's.</exception>
    public NodePlan Stop()
    {
        _ = Processes;

        // The kubelet would run a copy of the manifest in place of the original. It may also just be starting a member
        // that has crashed, which a restart cancels.
        NodeStep[] steps = IsOfKubelet
            ?
            [
                .. member.Copies.Select(static copy => Move(copy, $"{PodFolder.Parent}/{Path.GetFileName(copy)}.copy")),
                .. member.Source == member.Manifest ? new[] { Move(member.Manifest, member.StoppedManifest) } : [],
                runner.Step(Systemctl, "try-restart", "kubelet"),
            ]
            : [runner.Step(Systemctl, "stop", member.Unit)];

        // A kubelet stops no pod until it has reached an API server (kubernetes/kubernetes#105543), and RKE2's pod
        // outlives its unit.
        NodeStep end = IsOfKubelet || member.Layout == NodeLayout.Rke2
            ? new($"End the process of {member.Name}, with SIGKILL if it takes over {Grace.Seconds} s.", EndAsync)
            : new($"Wait until no process uses {member.DataDirectory}.", AwaitEndAsync);
        return new NodePlan([.. steps, end], $"Stopped {member}.");
    }

    /// <exception cref="NodeException">The member could found an empty cluster.</exception>
    public NodePlan Start()
    {
        if (Path.Exists(PlacementPlan.StagedIn(member)))
        {
            throw new NodeException(
                $"a restore into {member.DataDirectory} was interrupted. Run its etcdutl node restore again");
        }

        if (!HasLog && !member.Joins)
        {
            throw new NodeException(
                $"{member} has no log, and nothing in its settings keeps it from founding an empty cluster. Check "
                + $"that {LogDirectory} is mounted. A new member needs {member.JoinSetting}");
        }

        // Go etcd would join with that database, and skip the entries up to its index.
        if (!HasLog && File.Exists($"{member.DataDirectory}/member/snap/db"))
        {
            throw new NodeException(
                $"{member} has a database, but no log in {LogDirectory}. If etcdutl node join was interrupted, run it "
                + "again. Otherwise etcdutl doctor says what helps");
        }

        // A pod whose manifest has gone may still be ending.
        return Processes.Count > 0 && member.Source == member.Manifest && member.Layout != NodeLayout.Rke2
            ? new NodePlan([], $"{member.Name} runs already. To start it anew, stop it first.")
            : StartStopped();
    }

    /// <summary>Returns the start, without its checks.</summary>
    /// <param name="isAfterStop">Whether the steps of <see cref="Stop"/> run first.</param>
    public NodePlan StartStopped(bool isAfterStop = false)
    {
        // A restart of the kubelet also ends its pause after a crash. A member tells systemd that it has started only
        // when it has a quorum. A restart of k3s or RKE2 would also end an API server that runs.
        var isShared = member.Layout is NodeLayout.K3s or NodeLayout.Rke2;
        NodeStep[] steps = IsOfKubelet
            ?
            [
                .. isAfterStop || member.Source != member.Manifest
                    ? new[] { Move(member.StoppedManifest, member.Manifest) }
                    : [],
                runner.Step(Systemctl, "restart", "kubelet"),
            ]
            : [runner.Step(Systemctl, isShared ? "start" : "restart", "--no-block", member.Unit)];
        return new NodePlan(steps, $"{member.Name} starts now.");
    }

    private static NodeStep Move(string from, string to) =>
        NodeStep.Of($"Move {from} to {to}.", () => MemberFiles.Move(from, to));

    // A process has no port while it starts, and releases its log last.
    private async Task EndAsync(CancellationToken cancellation)
    {
        var (clock, told) = (Stopwatch.StartNew(), new HashSet<int>());
        while (Processes is var running && (running.Count > 0 || clock.Elapsed < PodStart || IsInUse))
        {
            foreach (var process in running.Where(one => told.Add(one) || clock.Elapsed > Grace))
            {
                NativeSignal.Send(process, clock.Elapsed > Grace ? NativeSignal.Kill : NativeSignal.Terminate);
            }

            await Task.Delay(PollPause, cancellation);
        }
    }

    private async Task AwaitEndAsync(CancellationToken cancellation)
    {
        while (Processes.Count > 0 || IsInUse)
        {
            await Task.Delay(PollPause, cancellation);
        }
    }
}
