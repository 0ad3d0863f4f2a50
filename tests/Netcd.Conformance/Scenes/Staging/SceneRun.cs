using System.Diagnostics;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Scenes.Clients;
using Netcd.Conformance.Scenes.Verdicts;

namespace Netcd.Conformance.Scenes.Staging;

/// <summary>Plays a scene once on one cluster: the clients start, the faults come and go, and the cluster recovers.</summary>
internal sealed class SceneRun(Stage stage, Audience audience, Referee referee, Stopwatch clock)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LeaseTime = TimeSpan.FromSeconds(ISceneClient.LeaseSeconds + 2);

    // Starting the clients takes much CPU time, which other runs would feel.
    private static readonly SemaphoreSlim Setups = new(Math.Max(2, Environment.ProcessorCount / 2));

    /// <param name="scene">The scene.</param>
    /// <param name="kinds">The program of each member.</param>
    /// <param name="logFolder">Gets the logs of the members; null for none.</param>
    /// <param name="stop">Ends the run early.</param>
    public static async Task<SceneOutcome> PlayAsync(FaultScene scene, IReadOnlyList<ServerKind> kinds, string? logFolder, CancellationToken stop)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var clock = Stopwatch.StartNew();
        var isSettingUp = await Setups.WaitAsync(Timeout.Infinite, stop);
        try
        {
            await using var stage = await Stage.StartAsync(scene, kinds);
            await using var audience = new Audience(stage, clock);
            await using var referee = new Referee(stage, clock);
            var acts = scene.Faults.Select(fault => new Act(stage, fault.Duration, over.Token)).ToList();
            try
            {
                foreach (var (fault, act) in scene.Faults.Zip(acts))
                {
                    await fault.PrepareAsync(act);
                }

                await audience.StartAsync(referee.RevisionAsync);
                Setups.Release();
                isSettingUp = false;
                return await new SceneRun(stage, audience, referee, clock).PlayAsync(acts, over);
            }
            finally
            {
                await over.CancelAsync();
                await Task.WhenAll(acts.Select(static act => act.Background)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await (logFolder is null ? Task.CompletedTask : WriteLogsAsync(stage, logFolder));
            }
        }
        finally
        {
            _ = isSettingUp ? Setups.Release() : 0;
        }
    }

    private static async Task WriteLogsAsync(Stage stage, string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (var service in stage.Services)
        {
            var role = service.Member == stage.Roles[0] ? "leader" : "follower";
            await File.WriteAllTextAsync(Path.Combine(folder, $"{service.Member.Name} {role}.log"), service.Log);
        }
    }

    private async Task<SceneOutcome> PlayAsync(List<Act> acts, CancellationTokenSource over)
    {
        await Task.Delay(Calm / 2, over.Token);
        await referee.StartAsync();
        var (begin, bytes) = (clock.Elapsed, await stage.Network.PeerBytesAsync());
        await Task.WhenAll(stage.Scene.Faults.Zip(acts).Select(async (one, number) =>
        {
            await Task.Delay(number * stage.Scene.Offset, over.Token);
            await one.First.PlayAsync(one.Second);
        }));

        var level = await UntilLevelAsync(over.Token);
        await Task.Delay(Calm, over.Token);
        var end = clock.Elapsed;
        bytes = await stage.Network.PeerBytesAsync() - bytes;
        await Task.WhenAll(audience.Sessions.Select(static session => session.StopCallsAsync()));

        // A lease that its client has given up by now ends within its TTL.
        await UntilAsync(() => level is null || clock.Elapsed > end - Calm + LeaseTime, LeaseTime, over.Token);
        await UntilAsync(
            () => level is null || (referee.LeaseDelay is not null && audience.Sessions.All(static session => session.HasSeenAllEvents)), LeaseTime, over.Token);
        await over.CancelAsync();
        await Task.WhenAll(acts.Select(static act => act.Background));

        var serving = await referee.ReadKeysAsync();
        var stored = serving.Values.Select(static answer => answer.Kvs.Select(static pair => pair.Key.ToStringUtf8()))
            .Aggregate((HashSet<string>?)null, static (common, keys) => [.. common?.Intersect(keys, StringComparer.Ordinal) ?? keys]);
        return new SceneOutcome([.. audience.Sessions.Select(session => session.Count(begin, end, stored))])
        {
            Outage = ClientSession.LongestGap(audience.Sessions.SelectMany(static session => session.Acknowledgements), begin, end),
            Terms = referee.Terms,
            Level = level,
            LeaseDelay = referee.LeaseDelay,
            PeerBytes = bytes,
            BulkBytes = stage.BulkBytes * (stage.Scene.Size - 1),
            ServesDamage = stage.HasServedDamage,
            IsDataChecked = stored is not null,
            PeakBytes = referee.PeakBytes,
            Exits = stage.Services.Sum(static service => service.Exits),
            FailedCommands = stage.FailedCommands,
            MembersDown = stage.Members.Count - serving.Count,
            MembersDiffer = serving.Count > 0 && !await referee.AgreeAsync(serving.Keys, serving.Values.Min(static answer => answer.Header.Revision)),
            HasReacted = stage.Scene.Reaction is not { } text || stage.Services.Any(service => service.Log.Contains(text, StringComparison.Ordinal)),
            LastWords = string.Concat(stage.Services.Select(static service => service.LastWords)),
        };
    }

    // Clients continue to write, so a member has caught up if it has everything that another one had a moment ago.
    private async Task<TimeSpan?> UntilLevelAsync(CancellationToken over)
    {
        var (begin, earlier) = (clock.Elapsed, new Queue<long>());
        var isLevel = await UntilAsync(
            () =>
            {
                earlier.Enqueue(referee.Newest);
                return earlier.Count > 5 && earlier.Dequeue() is > 0 and var before && referee.Common >= before
                    && audience.Sessions.Any(session => session.Acknowledgements.Any(time => time > begin));
            },
            stage.Scene.Faults.Max(static fault => fault.RecoveryLimit),
            over);
        return isLevel ? clock.Elapsed - begin : null;
    }

    private async Task<bool> UntilAsync(Func<bool> condition, TimeSpan limit, CancellationToken over)
    {
        for (var end = clock.Elapsed + limit; clock.Elapsed < end; await Task.Delay(Poll, over))
        {
            if (condition())
            {
                return true;
            }
        }

        return false;
    }
}
