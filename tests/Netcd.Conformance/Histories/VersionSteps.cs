using System.Diagnostics;
using System.Globalization;
using Netcd.Base;
using Netcd.Client;
using Netcd.Conformance.Infrastructure;
using static Netcd.Proto.EtcdServer.DowngradeRequest.Types;

namespace Netcd.Conformance.Histories;

/// <summary>Upgrades and downgrades between the cluster versions 3.5, 3.6 and 3.7.</summary>
internal static class VersionSteps
{
    // Go's leader checks the versions every four seconds. The rest is for a busy machine.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan LeaderPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(150);

    public static readonly HistoryStep[] All =
    [
        new("upgrade", 30, cluster => AllRun(cluster) && Releases.CanUpgrade(cluster), UpgradeAsync),
        new("downgrade", 18, CanDowngrade, DowngradeAsync),
    ];

    /// <summary>
    /// Waits until the cluster has the version that its members allow, so that the choice of the next program does not
    /// depend on timing. If Go members allow a higher version, netcd members get the flag for it.
    /// </summary>
    public static async Task SettleAsync(HistoryCluster cluster)
    {
        if (cluster.Newest == Releases.Base)
        {
            return;
        }

        var former = cluster.Version;
        var ofGo = cluster.Members.Min(member => Releases.MinorOf(member.Kind));
        var allowed = !AllRun(cluster) ? 0 : ofGo ?? cluster.Members.Min(member => member.MaxClusterVersion);
        if (allowed > Math.Max(former, Releases.Base))
        {
            foreach (var member in cluster.Members.Where(member => member.Kind == ServerKind.Netcd
                && member.MaxClusterVersion < allowed))
            {
                member.MaxClusterVersion = allowed;
                await ProcessSteps.RunAsAsync(cluster, member, ServerKind.Netcd, kills: false);
            }
        }

        await WaitAsync(cluster, $"at least 3.{Math.Max(former, allowed)}", now => now >= Math.Max(former, allowed));
    }

    private static bool AllRun(HistoryCluster cluster) => cluster.Members.All(member => member.IsRunning);

    private static bool CanDowngrade(HistoryCluster cluster) =>
        cluster.Version > Releases.Base && AllRun(cluster)
        && !cluster.Members.Any(member => Releases.MinorOf(member.Kind) > cluster.Version);

    private static async Task UpgradeAsync(HistoryCluster cluster, Prng random)
    {
        var percentOfNetcd = HistoryCluster.Pick(random, [0, 50, 50, 100]);
        var target = percentOfNetcd == 100 && cluster.Members.All(member => member.Kind == ServerKind.Netcd)
            ? random.Next(cluster.Version + 1, cluster.Newest)
            : cluster.Version + 1;
        if (target == 7 && cluster.HasVersion2Entries)
        {
            await LeaveVersion2BehindAsync(cluster);
        }

        foreach (var member in cluster.Members)
        {
            member.MaxClusterVersion = target;
            var kind = random.Percent(percentOfNetcd) ? ServerKind.Netcd : Releases.For(target);
            await ProcessSteps.RunAsAsync(cluster, member, kind, random.Percent(20));
        }
    }

    // etcd 3.7 panics at the version 2 entries of etcd 3.5. So each member writes a snapshot after the last of them, and
    // starts again, which makes Go forget the entries before it.
    private static async Task LeaveVersion2BehindAsync(HistoryCluster cluster)
    {
        var voter = cluster.RunningVoters.First();
        var last = (await voter.Client.Maintenance.StatusAsync()).RaftIndex;
        await Task.WhenAll(cluster.Members.Select(member => member.StopAsync(kills: false)));
        cluster.Members.ForEach(member => member.SnapshotCount = 3);
        await cluster.StartAsync(cluster.Members);
        var clock = Stopwatch.StartNew();
        while (cluster.Members.FirstOrDefault(member => NewestSnapshot(cluster, member) <= last) is { } late)
        {
            if (clock.Elapsed > Limit)
            {
                throw new DifferenceException($"{late} writes no snapshot after entry {last}");
            }

            // The request becomes an entry, whichever alarms are raised.
            await voter.Client.Maintenance.AlarmListAsync();
            await Task.Delay(Pause);
        }

        cluster.HasVersion2Entries = false;
        cluster.Note("all restarted with snapshot count 3, and each has written a snapshot");
    }

    private static ulong NewestSnapshot(HistoryCluster cluster, HistoryMember member) =>
        Directory.GetFiles(Path.Combine(cluster.PathOf(cluster.Copy), member.Name, "member", "snap"), "*.snap")
            .Select(file => Path.GetFileNameWithoutExtension(file).Split('-')[1])
            .Select(index => ulong.Parse(index, NumberStyles.HexNumber, CultureInfo.InvariantCulture))
            .DefaultIfEmpty().Max();

    private static async Task DowngradeAsync(HistoryCluster cluster, Prng random)
    {
        var target = cluster.Version - 1;
        var through = cluster.AnyVoter(random);

        // After an upgrade, the storage version follows some seconds later. A member whose storage version never left
        // the target does not log that it is ready.
        await WaitAsync(cluster, $"3.{target + 1}, also in storage", now => now == target + 1, waitsForStorage: true);
        await through.Client.Maintenance.DowngradeAsync(DowngradeAction.Enable, $"3.{target}");
        cluster.Note($"downgrade to 3.{target} enabled through {through}");
        await WaitAsync(cluster, $"3.{target}, also in storage", now => now == target, waitsForStorage: true);
        var percentOfNetcd = HistoryCluster.Pick(random, [0, 0, 50, 100]);
        foreach (var member in cluster.Members)
        {
            member.MaxClusterVersion = Releases.Base;
            var kind = random.Percent(percentOfNetcd) ? ServerKind.Netcd : Releases.For(target);
            await member.WaitForLogAsync("The server is ready to downgrade", Limit);

            // Go logs that line before the storage version is in its file.
            var kills = random.Percent(40) && member.Kind == ServerKind.Netcd;
            await ProcessSteps.RunAsAsync(cluster, member, kind, kills);
        }

        await EndDowngradeAsync(cluster.AnyVoter(random));
    }

    // The leader ends a downgrade only if all members report its target, and netcd never does.
    private static async Task EndDowngradeAsync(HistoryMember through)
    {
        var maintenance = through.Client.Maintenance;
        var clock = Stopwatch.StartNew();
        while (true)
        {
            // etcd 3.5 applies the cancellation, but never answers it.
            using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(1));
            try
            {
                await maintenance.DowngradeAsync(DowngradeAction.Cancel, "", limit.Token);
                return;
            }
            catch (EtcdException problem) when (problem.Is(EtcdErrors.NoInflightDowngrade))
            {
                return;
            }
            catch (OperationCanceledException) when (clock.Elapsed < Limit)
            {
                // The next try shows whether this one was applied.
            }
        }
    }

    private static async Task WaitAsync(
        HistoryCluster cluster, string wanted, Func<int, bool> isReached, bool waitsForStorage = false)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var versions = await Task.WhenAll(cluster.Running.Select(member => member.ReadVersionsAsync()));
            var texts = versions.Select(one => one.Cluster).Concat(waitsForStorage ? versions.Select(one => one.Storage) : []);
            if (texts.Distinct().ToList() is [var text] && Version.TryParse(text, out var found) && isReached(found.Minor))
            {
                if (found.Minor != cluster.Version)
                {
                    cluster.Version = found.Minor;
                    cluster.Note($"the cluster version is {text}");
                }

                return;
            }

            if (clock.Elapsed > Limit || cluster.Members.Any(member => member.HasEnded))
            {
                var problem = $"the version must be {wanted}, but members report {string.Join(", ", versions)}";
                throw cluster.HasRunNetcd ? new DifferenceException(problem) : new InvalidOperationException(problem);
            }

            if (clock.Elapsed > LeaderPatience)
            {
                await LetUndecidedLeadAsync(cluster);
            }

            await Task.Delay(Pause);
        }
    }

    // Since 3.6, Go takes the version of a restored backup from the database and does not write it to the log. Members
    // of 3.5 then have none for as long as such a member leads. A netcd leader gets no such help.
    private static async Task LetUndecidedLeadAsync(HistoryCluster cluster)
    {
        foreach (var member in cluster.RunningVoters.Where(member => Releases.MinorOf(member.Kind) == Releases.Base))
        {
            var leaderId = (await member.Client.Maintenance.StatusAsync()).Leader;
            var leader = cluster.RunningVoters.FirstOrDefault(other => other.Id == leaderId);
            if (leader is not null && Releases.MinorOf(leader.Kind) > Releases.Base
                && (await member.ReadVersionsAsync()).Cluster == "not_decided")
            {
                await leader.Client.Maintenance.MoveLeaderAsync(member.Id);
                cluster.Note($"leadership moved from {leader} to {member}, which has no cluster version");
                return;
            }
        }
    }
}
