using System.Globalization;
using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Versions;

namespace Netcd.Server.Jobs.Joining;

/// <summary>
/// The requests that a starting member sends to running ones. Source: etcd's server/etcdserver/cluster_util.go.
/// </summary>
internal sealed class ClusterInquiry(IPeerClient client, TimeProvider time, IMemberLog? log)
{
    private const string Incompatible = "incompatible with current running cluster";
    private const string DuringDowngrade =
        "No member can join during a downgrade: finish it, or end it with 'etcdctl downgrade cancel'";

    private static readonly (int Major, int Minor, int Patch) LowestClusterVersion = (3, 0, 0);

    /// <summary>
    /// Returns the cluster as described by each of the URLs that answers. A member that has just started without data
    /// lists no members, or none with client URLs, so such answers come last. Otherwise they have the order of the
    /// URLs. All are asked at once, because a member that is also starting accepts connections but may stay silent
    /// until the time limit.
    /// </summary>
    internal async Task<IReadOnlyList<RemoteCluster>> MembersAsync(
        IReadOnlyList<string> urls, TimeSpan limit, bool isSilent, CancellationToken cancellation)
    {
        var questions = urls.Select(url => AskAsync(url, client.MembersAsync, limit, cancellation)).ToArray();
        var found = new List<RemoteCluster>();
        for (var i = 0; i < questions.Length; i++)
        {
            if (await questions[i] is { } answer)
            {
                found.Add(answer);
            }
            else if (!isSilent)
            {
                log?.Log(RaftLogLevel.Warning, "failed to get cluster response", ("address", urls[i] + "/members"));
            }
        }

        return
        [
            .. found.OrderBy(static one => one.Members.All(static member => member.ClientUrls.Count == 0))
                .ThenBy(static one => one.Members.Count == 0),
        ];
    }

    /// <summary>
    /// Checks that at least one of the members has a cluster version that this program supports, and none has one that
    /// it does not support. Members that are down do not count. Returns the oldest release of etcd among them.
    /// </summary>
    /// <exception cref="MemberStartException">This program cannot join.</exception>
    internal async Task<OldestEtcd> CheckVersionsAsync(
        IReadOnlyList<ClusterMember> others, TimeSpan limit, CancellationToken cancellation)
    {
        var questions = others
            .Select(member => AskMemberAsync(member, client.VersionAsync, limit, cancellation))
            .ToArray();
        var versions = await Task.WhenAll(questions);
        var isDowngrading = await IsDowngradingAsync(others, limit, cancellation);
        var (lowest, highest) = AllowedVersions(isDowngrading);
        var isCompatible = false;
        for (var i = 0; i < others.Count; i++)
        {
            var id = others[i].Id.ToString();
            if (versions[i] is not { } version)
            {
                log?.Log(RaftLogLevel.Warning, "failed to get version", ("remote-member-id", id));
            }
            else if (!TryParse(version.Cluster, out var parsed))
            {
                WarnOfVersion("failed to parse cluster version of remote member", id, version.Cluster);
            }
            else if (parsed.CompareTo(lowest) < 0)
            {
                WarnOfVersion("cluster version of remote member is not compatible; too low", id, version.Cluster);
                throw new MemberStartException(isDowngrading ? $"{Incompatible}. {DuringDowngrade}" : Incompatible);
            }
            else if (parsed.CompareTo(highest) > 0)
            {
                WarnOfVersion("cluster version of remote member is not compatible; too high", id, version.Cluster);
                throw new MemberStartException($"{Incompatible}. {DataVersions.WayIn}");
            }
            else
            {
                isCompatible = true;
            }
        }

        return isCompatible
            ? versions.Select(static one => OldestEtcd.Of(one?.Server ?? string.Empty) ?? default)
                .Aggregate(static (oldest, next) => oldest.OrOlder(next))
            : throw new MemberStartException(Incompatible);
    }

    // While a cluster is being downgraded to our version, we can only join it if it has our version plus one.
    private static ((int Major, int Minor, int Patch) Lowest, (int Major, int Minor, int Patch) Highest)
        AllowedVersions(bool isDowngrading)
    {
        _ = TryParse(ServerVersion.Text, out var own);
        own = (own.Major, own.Minor, 0);
        if (!isDowngrading)
        {
            return (LowestClusterVersion, own);
        }

        own.Minor++;
        return (own, own);
    }

    private static bool TryParse(string text, out (int Major, int Minor, int Patch) version)
    {
        version = default;
        var parts = text.Split('.');
        return parts.Length == 3
            && int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out version.Major)
            && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out version.Minor)
            && int.TryParse(parts[2], NumberStyles.None, CultureInfo.InvariantCulture, out version.Patch);
    }

    // The first answer decides, because it comes from a linearizable read.
    private async Task<bool> IsDowngradingAsync(
        IReadOnlyList<ClusterMember> others, TimeSpan limit, CancellationToken cancellation)
    {
        foreach (var member in others)
        {
            foreach (var url in member.PeerUrls)
            {
                if (await AskAsync(url, IsDowngradeEnabledAsync, limit, cancellation) is bool isEnabled)
                {
                    return isEnabled;
                }
            }

            log?.Log(
                RaftLogLevel.Warning,
                "failed to get downgrade enabled status",
                ("remote-member-id", member.Id.ToString()));
        }

        return false;
    }

    private async Task<object?> IsDowngradeEnabledAsync(string url, CancellationToken cancellation) =>
        await client.IsDowngradeEnabledAsync(url, cancellation);

    private async Task<T?> AskMemberAsync<T>(
        ClusterMember member, Func<string, CancellationToken, Task<T?>> ask, TimeSpan limit,
        CancellationToken cancellation)
        where T : class
    {
        foreach (var url in member.PeerUrls)
        {
            if (await AskAsync(url, ask, limit, cancellation) is { } answer)
            {
                return answer;
            }
        }

        return null;
    }

    private async Task<T?> AskAsync<T>(
        string url, Func<string, CancellationToken, Task<T?>> ask, TimeSpan limit, CancellationToken cancellation)
        where T : class
    {
        using var deadline = new Deadline(time, limit, cancellation);
        try
        {
            return await ask(url, deadline.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
    }

    private void WarnOfVersion(string message, string id, string version) =>
        log?.Log(RaftLogLevel.Warning, message, ("remote-member-id", id), ("remote-member-cluster-version", version));
}
