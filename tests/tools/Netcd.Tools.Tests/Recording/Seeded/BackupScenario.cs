using Netcd.Backup;
using Netcd.Backup.Age;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Base;

namespace Netcd.Recording.Tests.Seeded;

/// <summary>
/// One seed: writes, runs of the backup, kills, rollbacks, compactions, retentions, steps of the clock and damaged files.
/// The seed chooses them; the threads of the recorder and the member are real.
/// </summary>
internal sealed class BackupScenario : IDisposable
{
    private const int Rounds = 7;

    private static readonly TimeSpan?[] Keeps =
        [null, null, null, TimeSpan.Zero, TimeSpan.FromMilliseconds(1), TimeSpan.FromHours(1), TimeSpan.FromDays(30)];

    private static readonly TimeSpan[] ClockSteps =
        [TimeSpan.FromMilliseconds(-50), TimeSpan.FromSeconds(-20), TimeSpan.FromDays(-1), TimeSpan.FromMinutes(1), TimeSpan.FromHours(7), TimeSpan.FromDays(9)];

    private readonly Prng _random;
    private readonly RevertibleCluster _cluster;
    private readonly ModelledCluster _model;
    private readonly RecordedPlace _place;
    private readonly List<string> _steps = [];

    // The states that the cluster had with each recorded revision, as indexes.
    private readonly Dictionary<(int Timeline, long Revision), HashSet<int>> _recorded = [];

    // The ends of complete runs. There, the leases without keys and the users are known too.
    private readonly List<(int Timeline, DateTimeOffset Time, int State)> _ends = [];
    private TimeSpan? _keep = Retention.UsualKeep;
    private bool _isDamaged;
    private bool _hasRolledBack;

    public BackupScenario(ulong seed, RevertibleCluster cluster)
    {
        (_random, _cluster) = (new Prng(seed), cluster);
        _model = new ModelledCluster(cluster, new Prng(~seed));
        _place = new RecordedPlace { Identities = _random.Percent(25) ? [AgeIdentity.Generate()] : [] };
    }

    /// <summary>How often each kind of event or result has occurred.</summary>
    public Dictionary<string, int> Counts { get; } = new(StringComparer.Ordinal);

    public string Story => $"{string.Join('\n', _steps)}\n{_place.Log}\n{string.Join('\n', _model.States.Select(static (one, index) => $"{index}: {one}"))}\n"
        + string.Join('\n', Directory.GetFiles(_place.Location, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal));

    public async Task RunAsync()
    {
        for (var round = 0; round < Rounds; round++)
        {
            await _model.WorkAsync(_random.Next(6));
            await MaybeAsync(round == 1 ? 70 : 10, "copies", _model.SaveAsync);
            await _model.WorkAsync(_random.Next(4));
            await MaybeAsync(round > 2 ? 25 : 0, "rollbacks", RollBackAsync);
            await MaybeAsync(25, "compactions", () => _model.CompactAsync(_model.Now.Revision - _random.Next(10)));
            await MaybeAsync(25, "steps of the clock", () => Task.FromResult(_place.Clock.Shift += ClockSteps[_random.Next(ClockSteps.Length)]));
            await RecordAsync();
            await MaybeAsync(10, "damaged files", DamageAsync);
        }

        await CheckAllAsync();
    }

    public void Dispose() => _place.Dispose();

    private void Count(string what) => Counts[what] = Counts.GetValueOrDefault(what) + 1;

    private async Task MaybeAsync(int percent, string what, Func<Task> action)
    {
        if (_random.Percent(percent))
        {
            Count(what);
            await action();
            _steps.Add($"{what}: revision {_model.Now.Revision}, state {_model.States.Count - 1}, clock {_place.Clock.Shift}");
        }
    }

    private async Task RollBackAsync()
    {
        await _model.RollBackAsync();
        await _model.WorkAsync(_random.Next(3));
        _hasRolledBack = true;
    }

    private async Task RecordAsync()
    {
        var options = new RecorderOptions
        {
            IsOnce = _random.Percent(60),
            DelayMax = TimeSpan.FromMilliseconds(10),
            SegmentBytes = _random.Next(1, 300),
            ChangeBytesMin = _random.Percent(50) ? 1 : 1 << 20,
            QueuedBytesMax = _random.Next(1, 3000),
            RereadBytesMax = _random.Next(1, 30_000),
            HashInterval = _random.Percent(50) ? TimeSpan.FromMilliseconds(20) : TimeSpan.FromMinutes(10),
            SnapshotInterval = _random.Percent(15) ? TimeSpan.FromMilliseconds(100) : TimeSpan.FromHours(6),
            Keep = Keeps[_random.Next(Keeps.Length)],
        };
        var changes = _random.Percent(30) ? _random.Next(1, 12) : int.MaxValue;
        _steps.Add($"run at revision {_model.Now.Revision}, state {_model.States.Count - 1}, for {changes} files: {options}");
        var before = await CatalogAsync();
        var isComplete = await RunAsync(options, changes);
        _keep = options.Keep ?? _keep;
        Count(isComplete ? "complete runs" : "killed runs");
        var after = await CatalogAsync();
        Attribute(before, after);
        CheckRetention(before, after);
        if (isComplete)
        {
            _ends.Add((after.LastTimeline, after.Spans[^1].Last.Time, _model.States.Count - 1));
            await CheckNewestAsync();
        }
    }

    private async Task<bool> RunAsync(RecorderOptions options, int changes)
    {
        using var stop = new CancellationTokenSource();
        var running = _place.RunAsync(_cluster.Client, options, stop.Token, FailingStore.KilledAfter(changes));
        try
        {
            if (!options.IsOnce)
            {
                for (var bursts = _random.Next(1, 4); bursts > 0; bursts--)
                {
                    await _model.WorkAsync(_random.Next(4));
                    await MaybeAsync(10, "restarts", () => _cluster.RestartAsync());
                    await Task.Delay(_random.Next(60));
                }

                // It is stopped at any point, so it may not have caught up.
                await stop.CancelAsync();
            }

            await running;
            return true;
        }
        catch (Exception end) when (end is TimeoutException { Message: "killed" } || (end is OperationCanceledException && !options.IsOnce))
        {
            return false;
        }
    }

    private async Task<BackupCatalog> CatalogAsync() =>
        Directory.Exists(_place.Location) && Directory.GetFiles(_place.Location, "*-*", SearchOption.AllDirectories).Any(static one => !one.EndsWith(".json", StringComparison.Ordinal))
            ? await _place.ListAsync()
            : new BackupCatalog([], null);

    // What a run has added is from the cluster's present history.
    private void Attribute(BackupCatalog before, BackupCatalog after)
    {
        var added = after.Segments.Except(before.Segments).Select(static one => (one.Timeline, First: one.First - 1, one.Last))
            .Concat(after.Snapshots.Except(before.Snapshots).Select(static one => (one.Timeline, First: one.Revision, Last: one.Revision)));
        foreach (var (timeline, first, last) in added)
        {
            foreach (var index in _model.History.Where(index => _model.States[index].Revision >= first && _model.States[index].Revision <= last))
            {
                var moment = (timeline, _model.States[index].Revision);
                _recorded[moment] = [.. _recorded.GetValueOrDefault(moment, []), index];
            }
        }
    }

    private void CheckRetention(BackupCatalog before, BackupCatalog after)
    {
        var now = _place.Clock.GetUtcNow();
        Counts["deleted snapshots"] = Counts.GetValueOrDefault("deleted snapshots") + before.Snapshots.Except(after.Snapshots).Count();
        foreach (var (timeline, time, _) in _ends.Where(end => _keep == TimeSpan.Zero || end.Time > now - _keep))
        {
            Assert.True(!Offers(before.Spans, timeline, time) || Offers(after.Spans, timeline, time), $"{time:O} was deleted");
        }
    }

    private static bool Offers(IEnumerable<RestorableSpan> spans, int timeline, DateTimeOffset time) =>
        spans.Any(span => span.Timeline == timeline && span.Contains(time));

    private async Task DamageAsync()
    {
        var files = Directory.GetFiles(_place.Location, "*-*", SearchOption.AllDirectories).Order(StringComparer.Ordinal).ToList();
        var (path, kind, share) = (files[_random.Next(1000) * files.Count / 1000], _random.Next(3), _random.Next(1000));
        var bytes = await File.ReadAllBytesAsync(path);
        File.Delete(path);
        if (kind > 0 && bytes.Length > 0)
        {
            bytes[share * bytes.Length / 1000] ^= 1;
            await File.WriteAllBytesAsync(path, kind == 1 ? bytes : bytes[..(share * bytes.Length / 1000)]);
        }

        // Without its head, the place has forgotten its retention, and keeps at least the usual time.
        var isHead = path.EndsWith(BackupHead.FileName, StringComparison.Ordinal);
        _keep = isHead && (_keep == TimeSpan.Zero || _keep > Retention.UsualKeep) ? Retention.UsualKeep : _keep;
        _isDamaged = true;
        _steps.Add($"damage {kind}: {path}");
    }

    private async Task CheckNewestAsync()
    {
        if (!_isDamaged)
        {
            Assert.DoesNotContain(
                (await _place.VerifyAsync()).Problems,
                problem => !(_hasRolledBack && problem.Problem.Contains("had another hash", StringComparison.Ordinal)));
        }

        if (await TryRestoreAsync(new PointRequest(), isVerified: false) is { } newest)
        {
            CheckExactly(newest, _model.Now);
        }
    }

    private async Task CheckAllAsync()
    {
        if (await CatalogAsync() is not { IsEmpty: false } catalog)
        {
            return;
        }

        var (files, trial) = (await _place.VerifyAsync(), await _place.VerifyAsync(restores: true));
        Assert.Equal(files.Problems, trial.Problems);
        Counts["matched hashes"] = trial.Trial!.Matched;
        var offered = catalog.Spans.Concat(files.Spans).Concat(trial.Spans).SelectMany(static span =>
            Enumerable.Range((int)span.First.Revision, (int)(span.Last.Revision - span.First.Revision + 1)).Select(one => (span.Timeline, Revision: one)));
        foreach (var (timeline, revision) in offered.Distinct())
        {
            bool Has(RestorableSpan span) => span.Timeline == timeline && span.Contains(revision);
            if (await TryRestoreAsync(new PointRequest(revision, null, timeline), files.Spans.Concat(trial.Spans).Any(Has)) is { } restored)
            {
                CheckRevision(restored, catalog);
            }
        }

        foreach (var (timeline, time, state) in _ends.Where(end => Offers(catalog.Spans, end.Timeline, end.Time)))
        {
            var request = new PointRequest(null, time, timeline);
            if (await TryRestoreAsync(request, Offers(files.Spans.Concat(trial.Spans), timeline, time)) is { } restored)
            {
                CheckExactly(restored, _model.States[state]);
            }
        }
    }

    // A list cannot see damage inside a file, nor a rollback that no hash showed at the time.
    private async Task<RestoredMoment?> TryRestoreAsync(PointRequest request, bool isVerified)
    {
        _steps.Add($"restore {request} {request.Time:O}");
        try
        {
            Count("restores");
            return await _place.RestoreAsync(request);
        }
        catch (BackupException refusal) when (!isVerified && _hasRolledBack && refusal.Message.Contains("mixes the two", StringComparison.Ordinal))
        {
            Count("refused at a seam");
        }
        catch (BackupException refusal) when (!isVerified && _isDamaged && (refusal.InnerException is DamagedFileException || request == new PointRequest()))
        {
            Count("refused for damage");
        }

        return null;
    }

    private void CheckExactly(RestoredMoment restored, ModelState state)
    {
        Assert.Equal(state.Revision, restored.Point.Revision);
        Assert.Equal(state.Keys.Values, restored.Keys.Values);
        if (!(_isDamaged && restored.Warnings.Length > 0))
        {
            Assert.Equal(state.Leases.ToList(), restored.Leases);
            Assert.Equal(state.Users.ToList(), restored.Users);
        }
    }

    // Between two runs, the backup knows neither when leases without keys nor when users changed.
    private void CheckRevision(RestoredMoment restored, BackupCatalog catalog)
    {
        var indexes = _recorded[(restored.Point.Span.Timeline, restored.Point.Revision)].Where(index => _model.States[index].HasKeysOf(restored)).ToList();
        Assert.True(indexes.Count > 0, $"the keys are wrong: {string.Join(' ', restored.Keys.Values)}");
        var first = _ends.Select(static end => end.State).LastOrDefault(state => state <= indexes.Min());
        var last = _ends.Select(static end => end.State).FirstOrDefault(state => state >= indexes.Max(), _model.States.Count - 1);
        var near = _model.States[first..(last + 1)];
        Assert.Subset(restored.Leases.ToHashSet(), restored.Keys.Values.Select(static key => key.Lease).Where(static id => id != 0).ToHashSet());
        if (!_isDamaged)
        {
            Assert.Subset(near.SelectMany(static state => state.Leases).ToHashSet(), restored.Leases.ToHashSet());
            Assert.Subset(restored.Leases.ToHashSet(), near[0].Leases.Where(id => near.TrueForAll(state => state.Leases.Contains(id))).ToHashSet());
        }

        if (indexes.Exists(index => _model.States[index].Users.SequenceEqual(restored.Users)))
        {
            return;
        }

        if (restored.Warnings.Contains("users and roles", StringComparison.Ordinal))
        {
            Count("other users, with a warning");
            return;
        }

        // A backup that ends cannot know of a change after its last look, which is less than 10 seconds before.
        Assert.True(
            restored.Point.Span.Segments is [.., var end] && catalog.PositionAfter(end)?.Access?.Seen.Revision < restored.Point.Revision,
            $"the users are wrong: {string.Join(' ', restored.Users)}");
        Count("users of the last look");
    }
}
