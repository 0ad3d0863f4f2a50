using Netcd.Scheduling;

namespace Netcd.Server.Loops.Peers;

/// <summary>
/// Asks whichever member leads at the time, until there is an answer or the request has timed out. Upstream: waitLeader
/// of server/etcdserver/v3_server.go and the loops around it.
/// </summary>
internal sealed class LeaderLookup(
    ILeaderHost host, TimeProvider time, TimeSpan electionTimeout, TimeSpan requestTimeout)
{
    private const ConfigureAwaitOptions Quietly =
        ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    // Upstream waits this long for renewals. For other requests it does not wait, which burdens a leader that refuses.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    // Completed and replaced when the leader changes.
    private Completion<bool> _change = new();

    /// <summary>Called when the member has another leader, or none.</summary>
    internal void LeaderChanged() => Interlocked.Exchange(ref _change, new Completion<bool>()).TrySetResult(true);

    /// <param name="ask">Asks the leader, which may be this member.</param>
    /// <param name="isAnswer">Whether an answer is final. If not, whoever leads then is asked again.</param>
    /// <param name="refuse">
    /// Creates the result if there is no answer: <see cref="Refusal.NoLeader"/>, <see cref="Refusal.Timeout"/> or
    /// <see cref="Refusal.Canceled"/>.
    /// </param>
    /// <param name="endsWithLeader">
    /// Whether to abandon a request when the leader changes, and to ask the next one: a leader that hangs may never
    /// answer. Only for requests that may be carried out twice.
    /// </param>
    /// <param name="cancellation">Ends the request early.</param>
    internal async Task<T> AskAsync<T>(
        Func<ClusterMember, CancellationToken, Task<T>> ask,
        Func<T, bool> isAnswer,
        Func<Refusal, T> refuse,
        bool endsWithLeader,
        CancellationToken cancellation)
    {
        using var limit = new CancellationTokenSource(requestTimeout, time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            while (!both.IsCancellationRequested)
            {
                var (leader, change) = await FindAsync(both.Token);
                if (leader is null)
                {
                    return refuse(Refusal.NoLeader);
                }

                using var asking = CancellationTokenSource.CreateLinkedTokenSource(both.Token);
                var asked = ask(leader, asking.Token);
                if (endsWithLeader && !asked.IsCompleted
                    && await Task.WhenAny(asked, change) == change)
                {
                    asking.Cancel();
                    await ((Task)asked).ConfigureAwait(Quietly);
                }

                if (!asked.IsCanceled && await asked is var answer && isAnswer(answer))
                {
                    return answer;
                }

                await Task.Delay(RetryInterval, time, both.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // Handled below.
        }

        return refuse(cancellation.IsCancellationRequested ? Refusal.Canceled : Refusal.Timeout);
    }

    /// <summary>
    /// Asks one of a member's URLs after the other until there is an answer; otherwise returns the last result.
    /// </summary>
    internal static async Task<T> AskUrlsAsync<T>(
        ClusterMember member, Func<string, Task<T>> ask, Func<T, bool> isAnswer, T none)
    {
        var last = none;
        foreach (var url in member.PeerUrls)
        {
            last = await ask(url);
            if (isAnswer(last))
            {
                break;
            }
        }

        return last;
    }

    // Also returns the task that completes when the member has another leader. The leader is null if none was found in
    // time, or if it has no URL.
    private async Task<(ClusterMember? Leader, Task Change)> FindAsync(CancellationToken cancellation)
    {
        while (true)
        {
            // In this order, so that no change is missed.
            Task change = Volatile.Read(ref _change).Task;
            var id = host.Leader;
            if (!id.IsNone && host.Members.FirstOrDefault(member => member.Id == id) is { } leader)
            {
                return (leader.PeerUrls.Count > 0 ? leader : null, change);
            }

            await change.WaitAsync(electionTimeout, time, cancellation)
                .ConfigureAwait(Quietly);
            if (cancellation.IsCancellationRequested)
            {
                return (null, change);
            }
        }
    }
}
