using Netcd.Server.Loops.Peers;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Versions;

namespace Netcd.Server.Jobs.Versions;

/// <summary>
/// Keeps the netcd members informed about the oldest etcd release among the members. They must learn it through the
/// log, so that they all check requests alike. Members are asked again only after one was added, removed or started.
/// </summary>
/// <param name="host">This member.</param>
/// <param name="peers">Asks the others; null without peers.</param>
/// <param name="applied">Has the release that the log named last.</param>
/// <param name="propose">Writes a release to the log.</param>
/// <param name="timeout">How long a member may take to answer.</param>
/// <param name="time">The clock.</param>
internal sealed class OldestEtcdMonitor(
    IVersionHost host,
    IPeerClient? peers,
    IOldestEtcdView applied,
    Func<OldestEtcd, Task<Refusal>> propose,
    TimeSpan timeout,
    TimeProvider time)
{
    // The list of members that was already handled. The cluster creates a new list after each change.
    private IReadOnlyList<ClusterMember>? _settled;
    private int _isLooking;

    internal async Task LookAsync()
    {
        if (peers is null || host.Leader.IsNone || ReferenceEquals(host.Members, Volatile.Read(ref _settled))
            || Interlocked.Exchange(ref _isLooking, 1) != 0)
        {
            return;
        }

        try
        {
            IReadOnlyList<ClusterMember> members;
            do
            {
                members = host.Members;
                await LookAsync(peers, members);
            }
            while (!ReferenceEquals(members, host.Members));
        }
        finally
        {
            Volatile.Write(ref _isLooking, 0);
        }
    }

    /// <summary>Returns the oldest release among the members that answer in time; null if none does.</summary>
    internal async Task<OldestEtcd?> FindAsync(IEnumerable<InitialMember> others, TimeSpan wait)
    {
        var found = peers is null ? [] : await Task.WhenAll(others.Select(one => AskAsync(peers, one.PeerUrls, wait)));
        return found.Aggregate((OldestEtcd?)null, static (oldest, next) => oldest?.OrOlder(next ?? default) ?? next);
    }

    private async Task LookAsync(IPeerClient client, IReadOnlyList<ClusterMember> members)
    {
        var others = members.Where(member => member.Id != host.Id).ToList();
        var releases = await Task.WhenAll(others.Select(member => AskAsync(client, member.PeerUrls, timeout)));
        var oldest = releases.Aggregate(default(OldestEtcd), (oldest, next) => oldest.OrOlder(next ?? default));

        // A member that has a name was started. If it does not answer, it may be the oldest one.
        var isComplete = !others.Where((member, i) => member.Name.Length > 0 && releases[i] is null).Any();
        oldest = isComplete ? oldest : oldest.OrOlder(applied.Followed);
        if ((oldest == applied.OldestEtcd && applied.Assumed.IsNone) || await propose(oldest) == Refusal.None)
        {
            Volatile.Write(ref _settled, isComplete ? members : null);
        }
    }

    private async Task<OldestEtcd?> AskAsync(IPeerClient client, IReadOnlyList<string> urls, TimeSpan wait)
    {
        foreach (var url in urls)
        {
            using var limit = new CancellationTokenSource(wait, time);
            try
            {
                if (await client.VersionAsync(url, limit.Token) is { } versions)
                {
                    return OldestEtcd.Of(versions.Server);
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
