using Netcd.Conformance.Scenes.Clients;

namespace Netcd.Conformance.Scenes.Verdicts;

/// <summary>A figure of which more is worse, and how much more than etcd's is still the same.</summary>
internal sealed record Measure(string Name, Evidence Evidence)
{
    public static readonly Measure MembersDown = new("members down", Evidence.Lasting) { OfCluster = static run => run.MembersDown };

    private static readonly Measure FailedCalls = new("failed calls", Evidence.Timed)
    {
        // In seconds of calls, so that clients with different rates have the same slack.
        OfCluster = static run => run.Clients.Sum(static client => client.Failed) / run.Clients.Sum(static client => client.Rate),
        OfClient = static client => client.Failed / client.Rate,
        Unit = " s of calls",
        Factor = 1.5,
        Slack = 2,
        HasSlackAtZero = false,
    };

    private static readonly Measure Outage = new("outage", Evidence.Timed)
    {
        OfCluster = static run => run.Outage.TotalSeconds, OfClient = static client => client.Outage.TotalSeconds, Unit = " s", Factor = 1.5, Slack = 2,
    };

    private static readonly Measure EndlessLease = new("endless lease", Evidence.Lasting) { OfCluster = static run => run.LeaseDelay is null ? 1 : 0 };

    private static readonly Measure StuckWatch = new("stuck watch", Evidence.Lasting) { OfClient = static client => Math.Sign(client.EventsOwed) };

    private static readonly Measure Exits = new("exits", Evidence.Lasting) { OfCluster = static run => run.Exits, Factor = 3, CountsOnce = true };

    public static IReadOnlyList<Measure> All { get; } =
    [
        new("lost writes", Evidence.Wrong) { OfClient = static client => client.WritesLost },
        new("wrong reads", Evidence.Wrong) { OfClient = static client => client.WrongReads },
        new("lost events", Evidence.Wrong) { OfClient = static client => client.EventsLost },
        new("different hashes", Evidence.Wrong) { OfCluster = static run => run.MembersDiffer ? 1 : 0 },
        new("damaged values served", Evidence.Wrong) { OfCluster = static run => run.ServesDamage ? 1 : 0 },
        new("early lease", Evidence.Wrong) { OfCluster = static run => run.LeaseDelay < TimeSpan.Zero ? 1 : 0 },
        FailedCalls, Outage, MembersDown, EndlessLease, StuckWatch, Exits,
        new("failed commands", Evidence.Lasting) { OfCluster = static run => run.FailedCommands },
        new("lost leases", Evidence.Timed) { OfCluster = static run => run.Clients.Count(static client => client.IsLeaseLost), OfClient = static client => client.IsLeaseLost ? 1 : 0 },
        new("lost locks", Evidence.Timed) { OfCluster = static run => run.Clients.Count(static client => client.IsLockLost), OfClient = static client => client.IsLockLost ? 1 : 0 },

        // One more change of leader gives each lease its TTL again.
        new("late lease", Evidence.Timed) { OfCluster = static run => run.LeaseDelay?.TotalSeconds, Unit = " s", Slack = ISceneClient.LeaseSeconds + 2 },
        new("terms", Evidence.Timed) { OfCluster = static run => run.Terms, Slack = 2 },
        new("bytes between members", Evidence.Timed) { OfCluster = static run => Math.Max(0, run.PeerBytes - run.BulkBytes) / 1e6, Unit = " MB", Factor = 2, Slack = 2 },
    ];

    /// <summary>Returns the figure of a run; null if it has none.</summary>
    public Func<SceneOutcome, double?> OfCluster { get; private init; } = static _ => null;

    /// <summary>Returns the figure of one client; null if it has none.</summary>
    public Func<ClientCounts, double?> OfClient { get; private init; } = static _ => null;

    public string Unit { get; private init; } = "";

    /// <summary>Whether one bad round is enough if etcd has none.</summary>
    public bool CountsOnce { get; private init; }

    private double Factor { get; init; } = 1;

    private double Slack { get; init; }

    // If not, the cluster as a whole must have none where etcd has none.
    private bool HasSlackAtZero { get; init; } = true;

    public bool IsWorse(double figure, double ofEtcd, bool isOfCluster) =>
        figure > (ofEtcd * Factor) + (ofEtcd > 0 || HasSlackAtZero || !isOfCluster ? Slack : 0);

    public override string ToString() => Name;
}
