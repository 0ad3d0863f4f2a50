using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Inspect.Cluster.Checking;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Cluster.Tour;
using Netcd.Inspect.Reading;

namespace Netcd.Commands.Objects.Output;

/// <summary>Prints the tour: a few lines for each subject, so that all of it fits on one screen.</summary>
internal sealed class TourPage(ProgramConsole console, DateTimeOffset now)
{
    private const int LabelWidth = 12;
    private const int Gap = 3;
    private const int ImagesShownMax = 5;
    private const int KindsShownMax = 4;

    private static readonly string[] Workloads = ["deployments", "statefulsets", "daemonsets", "cronjobs", "jobs"];

    public void Print(string store, string prefix, StoreSummary state, TourSummary summary)
    {
        var totals = summary.Totals.All;
        Line("Store", $"{store}, revision {state.Revision}, API server's prefix {prefix}");
        Line(
            "Objects",
            $"{totals.Sum(kind => kind.Objects)} of {totals.Count} kinds, {Size(totals.Sum(kind => kind.Bytes))}"
            + (state.DatabaseBytes > 0 ? $"; the database file has {Size(state.DatabaseBytes)}" : ""));
        if (summary.Second is { Totals.All: { Count: > 0 } own } second)
        {
            var most = own.OrderByDescending(kind => kind.Objects).Take(KindsShownMax);
            Line(
                "OpenShift",
                $"{own.Sum(kind => kind.Objects)} more of {own.Count} kinds below {second.Prefix}, "
                + $"{Size(own.Sum(kind => kind.Bytes))}: "
                + string.Join(", ", most.Select(kind => $"{kind.Objects} {kind.Name}")));
        }

        Line("Problems", ProblemText(summary.Check));
        Lines("Nodes", summary.Nodes);
        Line("Namespaces", $"{summary.Namespaces.Count}: {Names(summary.Namespaces)}");
        Line("Workloads", WorkloadText(totals));
        Line("Pods", Counts(summary.PodStates, int.MaxValue));
        Lines("Services", summary.Services);
        Range("Node ports", summary.NodePorts);
        Range("Service IPs", summary.ServiceAddresses);
        Lines("Volumes", summary.Volumes);
        Line("Images", Counts(summary.Images, ImagesShownMax, isOfNames: true));
        Line("Secrets", SecretText(summary));
        var biggest = totals.OrderByDescending(kind => kind.Bytes).Take(KindsShownMax);
        Line("Biggest", string.Join(", ", biggest.Select(kind => $"{kind.Name} {Size(kind.Bytes)}")));
        if (summary.Oldest is { } oldest)
        {
            Line("Oldest", $"{oldest.Name}, created {Age.Format(now - oldest.Created)} ago");
        }
    }

    private static string Size(long bytes) => HumanBytes.Format((ulong)bytes);

    private static string Names(LineList list) =>
        string.Join(", ", list.Rows.Select(row => row[0])) + (list.Hidden > 0 ? $" and {list.Hidden} more" : "");

    private static string WorkloadText(IReadOnlyCollection<KindTotal> totals)
    {
        var found = Workloads
            .Select(name => (Name: name, totals.FirstOrDefault(kind => kind.Name == name)?.Objects))
            .Where(kind => kind.Objects > 0)
            .Select(kind => $"{kind.Objects} {(kind.Objects == 1 ? kind.Name[..^1] : kind.Name)}");
        return string.Join(", ", found) is { Length: > 0 } text ? text : "none";
    }

    private static string Counts(NameCounts counts, int shownMax, bool isOfNames = false)
    {
        if (counts.Names == 0)
        {
            return "none";
        }

        var shown = counts.Sorted.Take(shownMax).Select(count => isOfNames
            ? count.Value == 1 ? count.Key : $"{count.Key} ({count.Value}x)"
            : $"{count.Value} {count.Key}");
        var hidden = counts.Names - Math.Min(shownMax, counts.Names);
        return $"{(isOfNames ? counts.Names : counts.Total)}: {string.Join(", ", shown)}"
            + (hidden > 0 ? $" and {hidden} more" : "");
    }

    private static string ProblemText(ClusterCheck check) =>
        (check.HasProblems ? $"{check.Summary}; k8s check lists them" : "none")
        + (check.Encrypted > 0 ? $" ({check.Encrypted} encrypted, not checked)" : "");

    private static string SecretText(TourSummary summary)
    {
        var all = summary.ReadableSecrets + summary.EncryptedSecrets;
        return all == 0 ? "none" : $"{summary.ReadableSecrets} of {all} can be read here without a key";
    }

    private void Range(string label, AllocatedRange? range)
    {
        if (range is not null)
        {
            var items = string.Join(", ", range.First) + (range.Taken > range.First.Count ? ", ..." : "");
            Line(label, $"{range.Taken} allocated in {range.Range}{(range.Taken > 0 ? ": " : "")}{items}");
        }
    }

    private void Lines(string label, LineList list)
    {
        if (list.Count == 0)
        {
            Line(label, "none");
            return;
        }

        var widths = Enumerable.Range(0, list.Rows[0].Length)
            .Select(column => list.Rows.Max(row => TextWidth.Of(row[column])) + Gap).ToArray();
        foreach (var row in list.Rows)
        {
            var cells = row.Select((cell, column) => cell + new string(' ', widths[column] - TextWidth.Of(cell)));
            Line(label, string.Concat(cells).TrimEnd());
            label = "";
        }

        if (list.Hidden > 0)
        {
            Line("", $"and {list.Hidden} more");
        }
    }

    private void Line(string label, string text) =>
        console.WriteLine($"{label.PadRight(LabelWidth)} {VisibleText.Of(text)}");
}
