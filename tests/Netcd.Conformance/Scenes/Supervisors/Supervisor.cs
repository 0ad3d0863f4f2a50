using Netcd.Conformance.Cluster;

namespace Netcd.Conformance.Scenes.Supervisors;

/// <summary>The rules by which something starts, probes and restarts a member. Its times are the real ones.</summary>
internal abstract class Supervisor
{
    /// <summary>The port of <c>--listen-metrics-urls</c>, as kubeadm sets it.</summary>
    public const int ProbePort = 2381;

    public static Supervisor Kubelet { get; } = new Kubelet("kubelet", startup: "/readyz", liveness: "/livez");

    public static Supervisor OldKubelet { get; } = new Kubelet(
        "kubelet before 1.31", startup: "/health?serializable=false", liveness: "/health?exclude=NOSPACE&serializable=true");

    public static Supervisor StatefulSet { get; } = new StatefulSet();

    public static Supervisor Systemd { get; } = new Systemd();

    public static IReadOnlyList<Supervisor> All { get; } = [Kubelet, OldKubelet, StatefulSet, Systemd];

    /// <summary>The time between SIGTERM and SIGKILL.</summary>
    public virtual TimeSpan Grace => TimeSpan.FromSeconds(30);

    /// <summary>Whether a member that was stopped may start now.</summary>
    /// <param name="earlier">The members with lower numbers.</param>
    public virtual Task<bool> MayStartAsync(IEnumerable<ManagedMember> earlier) => Task.FromResult(true);

    /// <summary>Starts a process, and completes when that process must be ended.</summary>
    /// <param name="member">The member.</param>
    /// <param name="launch">Starts its process; null if that runs already, and is ready.</param>
    /// <param name="over">Canceled when the process has exited.</param>
    public abstract Task WatchAsync(ManagedMember member, Action? launch, CancellationToken over);

    /// <summary>Returns the pause before a restart; null for no restart. By default, that is the kubelet's back-off.</summary>
    /// <param name="hasFailed">Whether the process has exited with an error, or was ended for one.</param>
    /// <param name="restarts">The number of earlier restarts.</param>
    public virtual TimeSpan? PauseAfter(bool hasFailed, int restarts) =>
        TimeSpan.FromSeconds(restarts == 0 ? 1 : Math.Min(300, 5 * Math.Pow(2, restarts)));
}
