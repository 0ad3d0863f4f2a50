using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.State.Machine.Versions;

namespace Netcd.Server.Loops.Peers;

/// <summary>
/// Asks the other members which program they run, and what it does. A member that has never started is not asked.
/// </summary>
/// <param name="host">This member.</param>
/// <param name="peers">Asks the others; null without peers.</param>
/// <param name="timeout">How long a member may take to answer.</param>
/// <param name="time">The clock.</param>
internal sealed class PeerPrograms(ILeaderHost host, IPeerClient? peers, TimeSpan timeout, TimeProvider time)
{
    /// <summary>Whether every member answers, and accepts a learner that this one has counted.</summary>
    internal async Task<bool> AllAcceptCountedLearnersAsync() => Array.TrueForAll(
        await AskAllAsync(static (client, url, limit) => client.AcceptsCountedLearnersAsync(url, limit)),
        static answer => answer == true);

    /// <summary>Whether a member runs a build of netcd that may refuse such a learner.</summary>
    internal async Task<bool> HasOlderNetcdAsync() => Array.Exists(
        await AskAllAsync<bool>(static async (client, url, limit) =>
            await client.AcceptsCountedLearnersAsync(url, limit) is { } accepts
                ? !accepts && await client.IsNetcdAsync(url, limit) == true
                : null),
        static answer => answer == true);

    /// <summary>How the members that answer, and know a member, list it.</summary>
    internal async Task<List<Listing>> ListingsAsync(MemberId id)
    {
        var answers = await AskAllAsync<Listing>(async (client, url, limit) =>
            (await client.MembersAsync(url, limit))?.Members.FirstOrDefault(one => one.Id == id) is { } member
            && await client.IsNetcdAsync(url, limit) is { } isNetcd
            && await client.VersionAsync(url, limit) is { } versions
                ? new Listing(member.IsLearner, !isNetcd && OldestEtcd.Of(versions.Server) is { UpdatesRole: false })
                : null);
        return [.. answers.OfType<Listing>()];
    }

    /// <summary>Whether each member defragments; null for one that does not answer.</summary>
    internal Task<(MemberId Id, DefragmentState? State)[]> DefragmentStatesAsync() =>
        Task.WhenAll(Others().Select(async member => (member.Id, await AskAsync(
            member, (client, url, limit) => client.DefragmentStateAsync(url, member.Id, limit)))));

    /// <summary>Whether a member runs netcd; null if it does not answer.</summary>
    internal Task<bool?> IsNetcdAsync(ClusterMember member) =>
        AskAsync(member, static (client, url, limit) => client.IsNetcdAsync(url, limit));

    /// <summary>What a member says about leading; null if it does not answer.</summary>
    internal Task<LeaderStanding?> StandingAsync(ClusterMember member) =>
        AskAsync(member, (client, url, limit) => client.LeaderStandingAsync(url, member.Id, limit));

    /// <summary>
    /// The other members that answer, and are not in quarantine. Those with confirmed data come first, and among equals
    /// the leader comes last, because its work holds up all members.
    /// </summary>
    /// <param name="leader">The leader.</param>
    /// <param name="isAsked">Selects those to ask; null for all.</param>
    internal async Task<List<(ClusterMember Member, bool IsConfirmed)>> SoundPeersAsync(
        MemberId leader, Func<ClusterMember, bool>? isAsked = null)
    {
        var others = Others().Where(isAsked ?? (static _ => true)).ToList();
        var standings = await Task.WhenAll(others.Select(StandingAsync));
        return
        [
            .. from peer in others.Zip(standings)
               where peer.Second is { IsQuarantined: false }
               let isConfirmed = peer.Second is { IsConfirmed: true }
               orderby !isConfirmed, peer.First.Id == leader
               select (peer.First, isConfirmed),
        ];
    }

    private IEnumerable<ClusterMember> Others() => host.Members.Where(
        member => member.Id != host.Id && (member.Name.Length > 0 || member.ClientUrls.Count > 0));

    private Task<T?[]> AskAllAsync<T>(Func<IPeerClient, string, CancellationToken, Task<T?>> question)
        where T : struct =>
        Task.WhenAll(Others().Select(member => AskAsync(member, question)));

    private async Task<T?> AskAsync<T>(
        ClusterMember member, Func<IPeerClient, string, CancellationToken, Task<T?>> question)
        where T : struct
    {
        // All URLs at once, because a silent one would use up the time of the caller.
        var open = member.PeerUrls.Select(AskUrlAsync).ToList();
        while (open.Count > 0)
        {
            var answered = await Task.WhenAny(open);
            open.Remove(answered);
            if (await answered is { } answer)
            {
                return answer;
            }
        }

        return null;

        async Task<T?> AskUrlAsync(string url)
        {
            using var limit = new CancellationTokenSource(timeout, time);
            try
            {
                return peers is null ? null : await question(peers, url, limit.Token);
            }
            catch (OperationCanceledException)
            {
                return null;
            }
        }
    }

    /// <param name="IsLearner">Whether the member is listed as a learner.</param>
    /// <param name="IsFixed">Whether the program ignores what an update says about that.</param>
    [StructLayout(LayoutKind.Auto)]
    internal readonly record struct Listing(bool IsLearner, bool IsFixed);
}
