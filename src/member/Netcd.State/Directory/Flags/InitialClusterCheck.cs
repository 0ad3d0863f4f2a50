namespace Netcd.State.Directory.Flags;

/// <summary>
/// Compares the initial cluster with this member's own flags; the error messages are etcd's. Source: VerifyBootstrap
/// and VerifyJoinExisting of etcd's server/config/config.go.
/// </summary>
public sealed class InitialClusterCheck(DirectoryOptions options, PeerUrlComparer comparer)
{
    private static readonly TimeSpan ResolveLimit = TimeSpan.FromSeconds(30);

    /// <summary>Checks the flags for a new cluster.</summary>
    /// <exception cref="MemberStartException">The first check that fails.</exception>
    public async Task CheckNewAsync(CancellationToken cancellation)
    {
        var own = Own();
        await CheckAdvertisedAsync(own, cancellation);
        CheckDuplicates("initial", options.InitialCluster);
    }

    /// <summary>
    /// Checks the flags for joining. The cluster already has this member's peer URLs, so they may be missing.
    /// </summary>
    /// <exception cref="MemberStartException">The first check that fails.</exception>
    public void CheckExisting(bool hasDiscovery)
    {
        Own();
        CheckDuplicates("initial", options.InitialCluster);
        if (hasDiscovery)
        {
            throw new MemberStartException("discovery URL should not be set when joining existing initial cluster");
        }
    }

    /// <exception cref="MemberStartException">A URL is listed twice, for one member or for two.</exception>
    public static void CheckDuplicates(string kind, IReadOnlyList<InitialMember> cluster)
    {
        var urls = cluster.SelectMany(member => member.PeerUrls).ToArray();
        if (urls.Distinct(StringComparer.Ordinal).Count() != urls.Length)
        {
            throw new MemberStartException($"{kind} cluster {Pairs(cluster)} has duplicate url");
        }
    }

    /// <summary>Returns sorted <c>name=url</c> pairs.</summary>
    public static string Pairs(IReadOnlyList<InitialMember> cluster) =>
        string.Join(
            ',',
            cluster
                .SelectMany(member => member.PeerUrls.Select(url => $"{member.Name}={url}"))
                .Order(StringComparer.Ordinal));

    private InitialMember Own() =>
        options.InitialCluster.FirstOrDefault(member => member.Name == options.Name)
        ?? throw ClusterFormation.UnknownName(options.Name);

    private async Task CheckAdvertisedAsync(InitialMember own, CancellationToken cancellation)
    {
        using var limit = new Deadline(options.Time, ResolveLimit, cancellation);
        var advertised = options.AdvertisePeerUrls.Order(StringComparer.Ordinal).ToArray();
        var difference = await comparer.DifferenceAsync(advertised, own.PeerUrls, limit.Token);
        cancellation.ThrowIfCancellationRequested();
        if (difference is null)
        {
            return;
        }

        var list = string.Join(',', advertised);
        var notAdvertised = own.PeerUrls.Except(advertised, StringComparer.Ordinal).ToArray();
        if (notAdvertised.Length > 0)
        {
            throw new MemberStartException(
                $"--initial-cluster has {string.Join(',', notAdvertised.Select(url => $"{own.Name}={url}"))} but "
                + $"missing from --initial-advertise-peer-urls={list} ({difference})");
        }

        var asCluster = Pairs([new InitialMember(own.Name, advertised)]);
        var notInCluster = advertised.Except(own.PeerUrls, StringComparer.Ordinal).ToArray();
        throw new MemberStartException(
            notInCluster.Length > 0
                ? $"--initial-advertise-peer-urls has {string.Join(',', notInCluster)} but missing from "
                  + $"--initial-cluster={asCluster}"
                : $"failed to resolve {list} to match --initial-cluster={asCluster} ({difference})");
    }
}
