using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Rules;
using Netcd.Doctor.Stopped;

namespace Netcd.Doctor.Witnesses;

/// <summary>What the process, the ports, the files and the log of the member on this machine tell.</summary>
internal static class NodeRules
{
    private const double RecentSeconds = 600;
    private const int RepetitionsMin = 10;

    /// <summary>Why it does not run. A member that was only stopped is left to the rules of the cluster.</summary>
    public static IEnumerable<Finding> Causes(ClusterView cluster)
    {
        if (cluster.Observations.Node is not { } node || cluster.Local is { Status: not null })
        {
            return [];
        }

        List<Finding> found = node.SuspendedProcess is { } id ? [Suspended(node, id)]
            : node.IsStopped ? Stopped(node, hasServed: cluster.Local?.Listed.ClientUrls.Count > 0) : [];

        // The advice about files knows no endpoints. With --node, recover would take these files for a survivor's.
        string? Connected(string? line) => cluster.Answering.Count > 0 && line?.Split(' ', 2) is ["etcdctl", var rest]
            ? cluster.Commands.For(node.Files?.Log is null ? cluster.ClusterId : "")
                .Etcdctl(rest.Replace("MEMBER_ID", cluster.Local?.Id ?? "MEMBER_ID"), cluster.WorkingEndpoints)
                + (rest.StartsWith("recover", StringComparison.Ordinal) ? " --data-dir=" : "")
            : line;
        return found.Select(one => one with
        {
            Severity = cluster.HasQuorum ? Severity.Warning : Severity.Critical,
            Next = [.. one.Next.Select(step => step with { Command = Connected(step.Command) })],
        });
    }

    /// <summary>Whether a finding says why this endpoint or member does not answer.</summary>
    public static bool Explains(ClusterView cluster, string endpoint) => At(cluster, endpoint) is { } node
        && (Causes(cluster).Any() || cluster.Witnesses.Any(one => one.Waits && one.Name == node.Name));

    /// <summary>The errors of a member that runs, but serves no clients, as evidence.</summary>
    public static IEnumerable<string> Quotes(ClusterView cluster, string endpoint) =>
        At(cluster, endpoint) is { IsStopped: false } node ? Quotes(node, node.Ending) : [];

    public static IEnumerable<RuleResult> Log(ClusterView cluster, NodeObservation node)
    {
        // Every healthy member meets an error now and then.
        var errors = node.Errors.Where(one => one.Time >= cluster.Observations.Time.AddSeconds(-RecentSeconds)
            && (one.Count >= RepetitionsMin || cluster.Local is not { HasQuorum: true })).ToList();
        Finding note = new("log-errors", Severity.Note, $"The log of {node.Name} has recent errors.")
        {
            Evidence = [.. errors.Select(Quote)],
            Consequence = "They may explain another finding, or why a client fails.",
            Next = [Advice.ReadLog(node.Name)],
        };
        return errors.Count > 0 ? [note, .. node.Unchecked] : node.Unchecked;
    }

    private static NodeObservation? At(ClusterView cluster, string endpoint) => cluster.Observations.Node is { } node
        && (endpoint == node.Endpoint || endpoint == cluster.Local?.Endpoint) ? node : null;

    private static IEnumerable<string> Quotes(NodeObservation node, MemberError? ending) =>
        node.Errors.Append(ending).OfType<MemberError>().Select(Quote);

    private static string Quote(MemberError error) => $"Its log has \"{error.Text}\""
        + (error.Count > 1 ? $" {Phrases.Number(error.Count)} times" : "")
        + (error.Time is { } time ? $", at {Phrases.Time(time)}." : ".");

    private static Finding Suspended(NodeObservation node, int id) =>
        new("stalled", Severity.Critical, $"The process of {node.Name} is suspended.")
        {
            Evidence = [$"A signal or a debugger has stopped process {id}."],
            Consequence = "It keeps its ports, but answers nobody.",
            Next = [new("Unless somebody is debugging it, let it go on.", $"kill -CONT {id}")],
        };

    private static List<Finding> Stopped(NodeObservation node, bool hasServed)
    {
        var ending = node.Ending ?? node.Files?.LastError;
        string[] quotes = [.. Quotes(node, ending), .. node.TakenPorts];
        List<Finding> ofFiles = node.Files is not { } files ? [] :
        [
            .. DirectoryDoctor.Obstacles(WithLog(files, ending?.Text ?? "", hasServed)).Select(one => one with
            {
                Summary = $"{node.Name} does not run. {one.Summary}", Evidence = [.. one.Evidence, .. quotes],
            }),
        ];

        // Go's etcd may start on what netcd refuses, so then its own words come first.
        var cause = ending is null ? string.Concat(node.TakenPorts.Take(1)) : $"It ended with: {ending.Text}";
        return cause is "" || ofFiles.Exists(static one => one.Rule != "refused") ? ofFiles :
        [
            new Finding("not-running", Severity.Critical, $"{node.Name} does not run. {cause}")
            {
                Evidence = quotes,
                Consequence = "It counts as a failed member. Until the cause is gone, each start may end like that.",
                Next = [new Remedy($"Remove that cause. Then start {node.Name} again.").StartsOwn()],
            },
            .. ofFiles,
        ];
    }

    // Files do not show that their member was removed or is outdated, and a new member rightly has none.
    private static DirectoryObservations WithLog(DirectoryObservations files, string ending, bool hasServed)
    {
        bool Says(string words) => ending.Contains(words, StringComparison.Ordinal);
        var obstacles = files.Obstacles;
        if (obstacles is [{ Kind: ObstacleKind.NoData or ObstacleKind.MissingLog } gap] && ObstacleRules.IsEmpty(files))
        {
            obstacles = hasServed || Says("been bootstrapped") ? [gap with { Kind = ObstacleKind.MissingLog }] : [];
        }

        return files with
        {
            Started = files.Started is { } state && Says("permanently removed") ? state with { IsRemoved = true }
                : files.Started,
            Obstacles = Says($"lastIndex({files.Log?.Last.Index})") ? [new(ObstacleKind.Outdated, ending)] : obstacles,
        };
    }
}
