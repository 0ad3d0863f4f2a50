using Netcd.Client;
using Netcd.Live.Observing;

namespace Netcd.Live.Reclaiming;

/// <summary>
/// Frees space in a running cluster: compacts, defragments one member at a time, and disarms the NOSPACE alarm. It
/// never deletes a key. Failures of the cluster are returned as a <see cref="ReclaimObstacle"/>.
/// </summary>
/// <param name="client">The credentials, and endpoints of at least one voter.</param>
/// <param name="options">The time limits, and the history to keep.</param>
public sealed class Reclaimer(EtcdClientOptions client, ReclaimOptions options) : IAsyncDisposable
{
    private readonly MemberLinks _links = new(client, options.Timeout, options.Environment)
    {
        Metrics = options.Metrics,
    };

    /// <summary>Examines the cluster, and changes nothing.</summary>
    /// <param name="report">Receives a sentence before work that may take long.</param>
    /// <param name="cancellation">Stops at once.</param>
    public async Task<ReclaimPlan> PlanAsync(Action<string> report, CancellationToken cancellation)
    {
        var cluster = await new SpaceSurvey(_links).FindAsync(client.Endpoints, cancellation);
        StoreContents? contents = null;
        if (cluster is { Refusal: null or { Kind: ReclaimObstacleKind.Denied }, Voters: [var follower, ..] })
        {
            report($"Reading from {follower} what fills the store.");
            contents = await new ContentScan(_links, follower, options).RunAsync(cancellation);
        }

        var plan = ReclaimPlanner.Plan(cluster, contents, options);
        try
        {
            return plan.Erases.Count == 0 ? plan : plan with
            {
                HasPlainSecrets =
                    (await SecretProbe.RunAsync(_links.Of(cluster.Voters[^1].Endpoint), cancellation)).HasPlain,
            };
        }
        catch (EtcdException)
        {
            // The plan says anyway that present values stay.
            return plan;
        }
    }

    /// <summary>Carries out a plan. After any result, it is safe to plan and run again.</summary>
    /// <param name="plan">A plan of <see cref="PlanAsync"/>.</param>
    /// <param name="report">Receives a sentence when a step begins, lasts or ends.</param>
    /// <param name="stop">Stops after the current step.</param>
    public async Task<ReclaimResult> RunAsync(ReclaimPlan plan, Action<string> report, CancellationToken stop) =>
        plan.HasSteps
            ? await new ReclaimRun(_links, plan, options, report, stop).RunAsync()
            : new ReclaimResult(plan.Cluster) { Obstacle = plan.Obstacle };

    public ValueTask DisposeAsync() => _links.DisposeAsync();
}
