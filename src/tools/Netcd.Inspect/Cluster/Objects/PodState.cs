namespace Netcd.Inspect.Cluster.Objects;

/// <summary>
/// The summary of a pod that kubectl shows: its phase, or the reason why a container does not run.
/// Source: pkg/printers/internalversion/printers.go of Kubernetes.
/// </summary>
internal sealed class PodState
{
    private readonly HashSet<string> _sidecars;

    // Time of the last restart of a sidecar; null if there was none.
    private DateTimeOffset? _sidecarRestart;
    private long _sidecarRestarts;

    private PodState(ObjectPart pod)
    {
        // An init container that always restarts is a sidecar: it runs and counts with the other containers.
        _sidecars = pod["spec"]["initContainers"].Items
            .Where(container => container["restartPolicy"].Text == "Always")
            .Select(container => container["name"].Text)
            .ToHashSet(StringComparer.Ordinal);
        Total = pod["spec"]["containers"].Count + _sidecars.Count;
        Reason = pod["status"]["reason"].TextOr(pod["status"]["phase"].Text);
    }

    public int Ready { get; private set; }

    public int Total { get; }

    public string Reason { get; private set; }

    public long Restarts { get; private set; }

    public DateTimeOffset? LastRestart { get; private set; }

    public static PodState Of(ObjectPart pod)
    {
        var state = new PodState(pod);
        var conditions = pod["status"]["conditions"];
        if (conditions.Items.Any(condition =>
            condition["type"].Text == "PodScheduled" && condition["reason"].Text == "SchedulingGated"))
        {
            state.Reason = "SchedulingGated";
        }

        var isInitializing = state.AddInitContainers(pod);
        if (!isInitializing || HasCondition(conditions, "Initialized"))
        {
            state.AddContainers(pod["status"]["containerStatuses"], HasCondition(conditions, "Ready"));
        }

        if (pod["metadata"]["deletionTimestamp"].Exists)
        {
            state.AddDeletion(pod["status"]);
        }

        return state;
    }

    private static bool HasCondition(ObjectPart conditions, string type) => conditions.Items.Any(condition =>
        condition["type"].Text == type && condition["status"].Text == "True");

    // Init containers run one after the other. The first one that has not finished determines the pod's state.
    private bool AddInitContainers(ObjectPart pod)
    {
        var position = 0;
        foreach (var container in pod["status"]["initContainerStatuses"].Items)
        {
            var isSidecar = _sidecars.Contains(container["name"].Text);
            CountRestarts(container, isSidecar);
            var ended = container["state"]["terminated"];
            if (ended.Exists && ended["exitCode"].Number == 0)
            {
                position++;
                continue;
            }

            if (isSidecar && container["started"].IsTrue)
            {
                Ready += container["ready"].IsTrue ? 1 : 0;
                position++;
                continue;
            }

            var waiting = container["state"]["waiting"]["reason"].Text;
            Reason = "Init:" + (ended.Exists
                ? EndReason(ended)
                : waiting.Length > 0 && waiting != "PodInitializing"
                    ? waiting
                    : $"{position}/{pod["spec"]["initContainers"].Count}");
            return true;
        }

        return false;
    }

    private void AddContainers(ObjectPart containers, bool isPodReady)
    {
        // Restarts of finished init containers no longer count.
        (Restarts, LastRestart) = (_sidecarRestarts, _sidecarRestart);
        var isRunning = false;
        var failure = "";
        foreach (var container in containers.Items.Reverse())
        {
            CountRestarts(container, isSidecar: false);
            var state = container["state"];
            if (state["waiting"]["reason"].Text is { Length: > 0 } waiting)
            {
                Reason = waiting;
            }
            else if (state["terminated"].Exists)
            {
                Reason = EndReason(state["terminated"]);
                failure = state["terminated"]["exitCode"].Number == 0 ? failure : Reason;
            }
            else if (container["ready"].IsTrue && state["running"].Exists)
            {
                isRunning = true;
                Ready++;
            }
        }

        if (Reason == "Completed")
        {
            Reason = (isRunning, isPodReady, failure.Length > 0) switch
            {
                (true, true, _) => "Running",
                (_, _, true) => failure,
                (true, _, _) => "NotReady",
                _ => Reason,
            };
        }
    }

    private void AddDeletion(ObjectPart status)
    {
        if (status["reason"].Text == "NodeLost")
        {
            Reason = "Unknown";
        }
        else if (status["phase"].Text is not ("Succeeded" or "Failed"))
        {
            Reason = "Terminating";
        }
    }

    private void CountRestarts(ObjectPart container, bool isSidecar)
    {
        var restarts = container["restartCount"].Number;
        Restarts += restarts;
        _sidecarRestarts += isSidecar ? restarts : 0;
        if (Age.TryRead(container["lastState"]["terminated"]["finishedAt"], out var ended))
        {
            LastRestart = LastRestart > ended ? LastRestart : ended;
            _sidecarRestart = !isSidecar || _sidecarRestart > ended ? _sidecarRestart : ended;
        }
    }

    private static string EndReason(ObjectPart ended) => ended["reason"].Text is { Length: > 0 } reason
        ? reason
        : ended["signal"].Number != 0
            ? $"Signal:{ended["signal"].Number}"
            : $"ExitCode:{ended["exitCode"].Number}";
}
