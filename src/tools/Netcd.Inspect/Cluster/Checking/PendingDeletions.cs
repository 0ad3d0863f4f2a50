using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Cluster.Checking;

/// <summary>
/// Collects the objects that are marked for deletion, and decides which of them have waited too long.
/// </summary>
internal sealed class PendingDeletions
{
    private readonly List<(ObjectProblem Problem, DateTimeOffset Due)> _marked = [];
    private DateTimeOffset _latest = DateTimeOffset.MinValue;

    public int Count => _marked.Count;

    /// <summary>
    /// Learns from any object how late it is at least. Times after <paramref name="now"/> are ignored.
    /// </summary>
    public void NoteTimes(ObjectPart content, DateTimeOffset now)
    {
        var metadata = content["metadata"];
        var times = metadata["managedFields"].Items.Select(static entry => entry["time"])
            .Append(metadata["creationTimestamp"]).Append(content["spec"]["renewTime"]);
        foreach (var time in times)
        {
            _latest = Age.TryRead(time, out var then) && then > _latest && then <= now ? then : _latest;
        }
    }

    /// <summary>Returns whether an object is marked for deletion, and keeps its problem if it is.</summary>
    public bool Add(ObjectPart content, ObjectProblem problem)
    {
        // The time in the mark includes a pod's grace period.
        var metadata = content["metadata"];
        if (!Age.TryRead(metadata["deletionTimestamp"], out var due))
        {
            return false;
        }

        var own = content["kind"].Text == "Namespace" ? content["spec"]["finalizers"].Items : [];
        var finalizers = string.Join(", ", metadata["finalizers"].Items.Concat(own).Select(static one => one.Text));
        var reason = finalizers.Length > 0 ? $"waits for {finalizers}"
            : content["spec"]["nodeName"].Text is { Length: > 0 } node ? $"waits for the node {node}"
            : "waits for no finalizer";
        _marked.Add((problem with { Detail = reason }, due));
        return true;
    }

    /// <param name="now">The present; null for the latest time in any object, which is when a file was saved.</param>
    /// <param name="patience">How long a deletion may take. With zero, every one counts.</param>
    public IEnumerable<ObjectProblem> Stuck(DateTimeOffset? now, TimeSpan patience) =>
        from one in _marked
        let waited = (now ?? _latest) - one.Due
        where patience <= TimeSpan.Zero || waited >= patience
        select one.Problem with
        {
            Detail = $"its deletion {(waited > TimeSpan.Zero ? $"was due {Age.Format(waited)} ago, and " : "")}"
                + one.Problem.Detail,
        };
}
