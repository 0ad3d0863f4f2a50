using Netcd.Base;
using Netcd.Server.Versions;

namespace Netcd.Server.Peers;

/// <summary>Asks the other members which program they run. A member that has never started is not asked.</summary>
/// <param name="host">This member.</param>
/// <param name="peers">Asks the others; null without peers.</param>
/// <param name="timeout">How long a member may take to answer.</param>
/// <param name="time">The clock.</param>
internal sealed class PeerPrograms(ILeaderHost host, IPeerClient? peers, TimeSpan timeout, TimeProvider time)
{
    /// <summary>Whether every member answers, and runs netcd.</summary>
    internal async Task<bool> AreAllNetcdAsync() =>
        !await AnyAsync(static (client, url, limit) => client.IsNetcdAsync(url, limit), answer => answer != true);

    /// <summary>Whether a member that runs etcd 3.6 or later lists this member as a learner.</summary>
    internal Task<bool> IsLearnerAtNewEtcdAsync(MemberId id) => AnyAsync(
        async (client, url, limit) => await client.IsNetcdAsync(url, limit) switch
        {
            null => null,
            true => false,
            false => await client.VersionAsync(url, limit) is { } versions
                && Release.HasLearnersMax(versions.Server)
                && await client.MembersAsync(url, limit) is { } cluster
                && cluster.Members.Any(member => member.Id == id && member.IsLearner),
        },
        answer => answer == true);

    // Does not wait for the other members once one answer decides.
    private async Task<bool> AnyAsync(
        Func<IPeerClient, string, CancellationToken, Task<bool?>> question, Func<bool?, bool> decides)
    {
        var asked = host.Members.Where(member => member.Id != host.Id && member.Name.Length > 0)
            .Select(member => AskAsync(member, question));
        await foreach (var answer in Task.WhenEach(asked))
        {
            if (decides(await answer))
            {
                return true;
            }
        }

        return false;
    }

    private async Task<bool?> AskAsync(
        ClusterMember member, Func<IPeerClient, string, CancellationToken, Task<bool?>> question)
    {
        foreach (var url in member.PeerUrls)
        {
            using var limit = new CancellationTokenSource(timeout, time);
            try
            {
                if (peers is not null && await question(peers, url, limit.Token) is { } answer)
                {
                    return answer;
                }
            }
            catch (OperationCanceledException)
            {
                // The next URL may answer.
            }
        }

        return null;
    }
}
