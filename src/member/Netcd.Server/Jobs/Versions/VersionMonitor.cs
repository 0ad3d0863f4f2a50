using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine.Versions;

namespace Netcd.Server.Jobs.Versions;

/// <summary>
/// Watches the versions of all members while this member leads: sets the cluster version and ends downgrades. Each
/// check asks every member once; checks do not overlap. Upstream: monitorClusterVersions and monitorDowngrade of
/// server/etcdserver/server.go.
/// </summary>
internal sealed class VersionMonitor(
    IVersionHost host, IPeerClient? peers, Release highest, TimeSpan timeout, TimeProvider time, IMemberLog? log)
{
    private int _isSettling;
    private int _isEnding;

    /// <summary>
    /// Sets the cluster version if this member leads. Does nothing while an earlier check is running. Never throws, and
    /// completes at once if there is nobody to ask.
    /// </summary>
    internal async Task SettleAsync()
    {
        if (host.Leader != host.Id || Interlocked.Exchange(ref _isSettling, 1) != 0)
        {
            return;
        }

        try
        {
            var members = await AskAllAsync();

            // A new leader may not have applied the version that its predecessor has set, and would lower it.
            if (Next(members) is not null && (members.Length == 1 || await host.ReadIndexAsync() == Refusal.None)
                && Next(members) is { } next)
            {
                var present = host.IsVersionRestored ? null : Read(host.ClusterVersion);
                await SetAsync(present, next.ToString(), members.Min(ProgramOf) < Release.FirstWithoutV2);
            }
        }
        finally
        {
            Volatile.Write(ref _isSettling, 0);
        }
    }

    /// <summary>Ends the current downgrade if every member already runs its target.</summary>
    internal async Task EndDowngradeAsync()
    {
        if (host.Leader != host.Id || Read(host.DowngradeTarget) is not { } target
            || Interlocked.Exchange(ref _isEnding, 1) != 0)
        {
            return;
        }

        try
        {
            var members = await AskAllAsync();
            if (!VersionRules.HasReached(target, members.Select(ProgramOf)))
            {
                return;
            }

            log?.Log(RaftLogLevel.Information, "the cluster has been downgraded", ("cluster-version", target));
            var refusal = await host.ProposeDowngradeEndAsync();
            if (refusal != Refusal.None)
            {
                log?.Log(RaftLogLevel.Warning, "failed to cancel downgrade", ("error", refusal));
            }
        }
        finally
        {
            Volatile.Write(ref _isEnding, 0);
        }
    }

    /// <summary>
    /// Whether a started member runs a program of an older release. Members that do not answer are ignored.
    /// </summary>
    internal async Task<bool> HasMemberBelowAsync(Release release)
    {
        var started = host.Members.Where(member => member.Name.Length > 0).Select(AskAsync);
        var releases = await Task.WhenAll(started);
        return releases.Any(found => ProgramOf(found) < release);
    }

    private static Release? Read(string text) => Release.TryParse(text, out var release) ? release : null;

    private static Release? ProgramOf(PeerVersions? answer) => Read(answer?.Server ?? string.Empty);

    private Release? Next(PeerVersions?[] answers)
    {
        if (host.Leader != host.Id)
        {
            return null;
        }

        var (present, members) = (Read(host.ClusterVersion), Array.ConvertAll(answers, ProgramOf));
        if (host.IsVersionRestored && present is { } restored)
        {
            var isAwaited = answers.Any(answer => answer?.Cluster == PeerVersions.UndecidedCluster);
            return VersionRules.AfterRestore(restored, members, isAwaited, highest);
        }

        return VersionRules.Next(
            present, members.Contains(null) ? null : members.Min(), Read(host.DowngradeTarget), highest);
    }

    private async Task SetAsync(Release? present, string next, bool hasEtcd34)
    {
        if (present is { } from)
        {
            log?.Log(RaftLogLevel.Information, "updating cluster version using v3 API", ("from", from), ("to", next));
        }
        else
        {
            log?.Log(
                RaftLogLevel.Information, "setting up initial cluster version using v3 API", ("cluster-version", next));
        }

        var refusal = await host.ProposeClusterVersionAsync(next, hasEtcd34);
        if (refusal == Refusal.None)
        {
            log?.Log(RaftLogLevel.Information, "cluster version is updated", ("cluster-version", next));
        }
        else
        {
            log?.Log(RaftLogLevel.Warning, "failed to update cluster version", ("error", refusal));
        }
    }

    // Null for a member that could not be asked.
    private async Task<PeerVersions?[]> AskAllAsync()
    {
        var members = host.Members;
        var asked = new Task<PeerVersions?>[members.Count];
        for (var i = 0; i < asked.Length; i++)
        {
            asked[i] = AskAsync(members[i]);
        }

        return await Task.WhenAll(asked);
    }

    private async Task<PeerVersions?> AskAsync(ClusterMember member)
    {
        if (member.Id == host.Id)
        {
            return new PeerVersions(ServerVersion.Text, host.ClusterVersion);
        }

        if (peers is null)
        {
            return null;
        }

        foreach (var url in member.PeerUrls)
        {
            if (await AskAsync(peers, url) is not { } versions)
            {
                continue;
            }

            if (ProgramOf(versions) is null)
            {
                log?.Log(
                    RaftLogLevel.Warning,
                    "failed to parse server version of remote member",
                    ("remote-member-id", member.Id),
                    ("remote-member-version", versions.Server));
            }

            return versions;
        }

        log?.Log(RaftLogLevel.Warning, "failed to get version", ("remote-member-id", member.Id));
        return null;
    }

    private async Task<PeerVersions?> AskAsync(IPeerClient client, string url)
    {
        using var limit = new CancellationTokenSource(timeout, time);
        try
        {
            return await client.VersionAsync(url, limit.Token);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
