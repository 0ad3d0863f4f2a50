using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>The members' <c>--key-limits</c>, and kinds of Kubernetes objects that need one.</summary>
internal static class LimitRules
{
    private const double NearShare = 0.8;
    private const int LinesMax = 10;

    // A kind is suspect if it grows this fast, or if the store is this full.
    private const double KeysPerSecondMax = 10;
    private const double QuotaShareMax = 0.5;

    // A limit for all of Kubernetes does not protect the other kinds.
    private const string Registry = "/registry/";

    // Events expire, and are most keys of many healthy clusters.
    private const string Events = "/registry/events/";

    public static IEnumerable<RuleResult> Near(ClusterView cluster)
    {
        var near = Counts(cluster).Where(static one => one.Keys > 0 && one.Keys >= NearShare * one.Rule.KeysMax)
            .OrderByDescending(static one => one.IsClosed).ThenByDescending(static one => one.Keys / one.Rule.KeysMax)
            .DistinctBy(static one => one.Prefix).Take(LinesMax).ToList();
        if (near is not [var first, ..])
        {
            yield break;
        }

        yield return new Finding(
            "key-limit",
            Severity.Warning,
            first.Keys >= first.Rule.KeysMax
                ? $"{first.Prefix} has reached its key limit."
                : $"{first.Prefix} has {Phrases.Percent(first.Keys / first.Rule.KeysMax)} of its key limit.")
        {
            Evidence =
            [
                .. near.Select(static one => $"{one.Prefix} has {Phrases.Count(one.Keys, "key")}, under {one.Rule}."),
            ],
            Consequence = first.IsClosed ? "New keys there are refused. Updates and deletes still work."
                : first.Rule.Refuses ? "At the limit, new keys there are refused."
                : "The rule only warns, so the keys can go on to fill the store.",
            Next =
            [
                Inspect(cluster, first.Prefix),
                new("Stop the client that creates them, and delete what is not needed. Under Kubernetes, use kubectl."),
                new("If they are all needed, raise the limit in the file of --key-limits of every member."),
            ],
        };
    }

    public static IEnumerable<RuleResult> BadFiles(ClusterView cluster)
    {
        var members = cluster.Answering.Where(static one => one.Metric(MetricNames.KeyLimitsFileBad) > 0).ToList();
        if (members.Count > 0)
        {
            yield return new Finding(
                "key-limits-file", Severity.Warning, $"{Phrases.List(members)} cannot use the file of --key-limits.")
            {
                Evidence = ["The file is missing, or has a bad line. The rules from before still apply."],
                Consequence = "A member does not start with such a file.",
                Next =
                [
                    new("Repair the file before any restart. The last log line about --key-limits names the problem."),
                ],
            };
        }
    }

    public static IEnumerable<RuleResult> Differences(ClusterView cluster)
    {
        var members = cluster.Answering.Where(static one => one.Pages.Count > 0).ToList();
        var partial = members.SelectMany(one => RulesOf(one).Select(rule => (Member: one, Rule: rule)))
            .GroupBy(static one => one.Rule, static one => one.Member).Where(having => having.Count() < members.Count)
            .OrderBy(static having => having.Key.Pattern, StringComparer.Ordinal).Take(LinesMax).ToList();
        if (partial.Count > 0)
        {
            var ofGo = members.FindAll(static one => one.Member.Program?.StartsWith('G') == true);
            yield return new Finding("key-limits-differ", Severity.Warning, "The members have different key limits.")
            {
                Evidence =
                [
                    .. partial.Select(static some => $"Only {Phrases.Subject([.. some], "has", "have")} {some.Key}."),
                    .. ofGo.Select(static one => $"{one} runs Go etcd, which has no key limits."),
                ],
                Consequence = "A member checks only its own requests. So a flood goes on through another member.",
                Next = [new("Give all members of netcd the same file in --key-limits. Go etcd refuses that flag.")],
            };
        }
    }

    public static IEnumerable<RuleResult> Runaway(ClusterView cluster)
    {
        if (cluster.Observations.LargestKindFailure is { } failure)
        {
            yield return new SkippedCheck("whether one kind of Kubernetes object fills the store", failure.Text);
        }

        if (cluster.Observations.LargestKind is not { } kind
            || Counts(cluster).Any(one => one.Rule.Refuses && one.Prefix.Length > Registry.Length
                && kind.Prefix.StartsWith(one.Prefix, StringComparison.Ordinal)))
        {
            yield break;
        }

        var grows = kind.KeysPerSecond >= KeysPerSecondMax;
        var isFull = cluster.Answering.Any(
            static one => one.QuotaBytes > 0 && one.Status.InUseBytes >= one.QuotaBytes * QuotaShareMax);
        if (kind.Prefix == Events && !isFull)
        {
            yield break;
        }

        var line = $"{kind.Prefix} {Suggested(kind.Keys)}";
        yield return new Finding(
            "runaway-kind",
            grows || isFull ? Severity.Warning : Severity.Note,
            $"Most objects of Kubernetes are under {kind.Prefix}, which has no key limit of its own.")
        {
            Evidence =
            [
                $"It has {Phrases.Number(kind.Keys)} of {Phrases.Count(kind.AllKeys, "key")}."
                + (grows ? $" It grew by {Phrases.Count(kind.KeysPerSecond, "key")} a second." : ""),
            ],
            Consequence = "If a controller creates them without end, the quota stops all writes of Kubernetes.",
            Next =
            [
                Inspect(cluster, kind.Prefix),
                new($"If they are not meant to be that many, stop their controller, and put the line \"{line}\" into "
                    + "the file of --key-limits of every member, in place of any line with that prefix. New objects "
                    + "of this kind are then refused almost at once. Only netcd has that flag."),
            ],
        };
    }

    // The number of keys, rounded up to two digits.
    private static long Suggested(long keys)
    {
        var unit = (long)Math.Pow(10, Math.Max(0, Math.Floor(Math.Log10(Math.Max(keys, 1))) - 1));
        return (keys + unit - 1) / unit * unit;
    }

    // A prefix with an escape, or one that was cut, is not the real one.
    private static Remedy Inspect(ClusterView cluster, string prefix) => new(
        "See where they are.",
        cluster.Etcdctl(prefix.Contains('\\') || prefix.EndsWith("...", StringComparison.Ordinal)
            ? "du"
            : $"du {(prefix.StartsWith('-') ? "-- " : "")}{CommandText.Quote(prefix)}"));

    private static IEnumerable<Limit> RulesOf(AnsweringMember member) =>
        member.Pages is [.., var page]
            ? page.Series(MetricNames.KeyLimit).Select(static one => new Limit(
                MetricsSample.Label(one.Key, "rule"), MetricsSample.Label(one.Key, "action"), one.Value))
            : [];

    private static IEnumerable<LimitedPrefix> Counts(ClusterView cluster) =>
        from member in cluster.Answering
        where member.Pages.Count > 0
        let rules = RulesOf(member).ToLookup(static rule => rule.Pattern, StringComparer.Ordinal)
        from series in member.Pages[^1].Series(MetricNames.LimitedKeys)
        from rule in rules[MetricsSample.Label(series.Key, "rule")]
        where rule.KeysMax >= 0
        select new LimitedPrefix(MetricsSample.Label(series.Key, "prefix"), series.Value, rule);

    private sealed record Limit(string Pattern, string Action, double KeysMax)
    {
        public bool Refuses => Action == "refuse";

        public override string ToString() =>
            KeysMax < 0 ? $"the rule \"{Pattern} none\""
            : $"the rule \"{Pattern} {(long)KeysMax}{(Refuses ? "" : $" {Action}")}\"";
    }

    private sealed record LimitedPrefix(string Prefix, double Keys, Limit Rule)
    {
        public bool IsClosed => Rule.Refuses && Keys >= Rule.KeysMax;
    }
}
