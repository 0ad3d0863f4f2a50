namespace Netcd.Fuzzing.Engine;

/// <summary>Fuzzes one target until its total of executions is reached. It records a crash and continues.</summary>
internal sealed class FuzzCampaign(FuzzTarget target, string root, LibFuzzer fuzzer)
{
    // A run that is killed loses at most this many executions of its total.
    private const int SaveIntervalRuns = 50_000;

    private readonly CampaignFolder _folder = new(root, target.Name);
    private int _edges;
    private long _runs;
    private long _goal;
    private double _earlierSeconds;

    public int Run(long runs)
    {
        (_runs, _earlierSeconds, _edges) = _folder.ReadTotals();
        _goal = runs;
        Directory.CreateDirectory(_folder.Crashes);
        Directory.CreateDirectory(_folder.Corpus);
        foreach (var (index, seed) in target.Seeds().Index())
        {
            File.WriteAllBytes($"{_folder.Corpus}/seed-{index}", seed);
        }

        // The parser may have changed since, so at least its corpus runs again.
        if (_runs >= _goal)
        {
            _folder.WriteTotals(_runs, _earlierSeconds, CountEdges());
            return 0;
        }

        // The runtime needs the signals for null references and divisions by zero.
        return fuzzer.Run(
            [
                $"-runs={_goal - _runs}", $"-max_len={target.InputBytesMax}", "-timeout=120", "-report_slow_units=120",
                "-reload=0", "-handle_segv=0", "-handle_fpe=0", $"-artifact_prefix={_folder.Crashes}/", _folder.Corpus,
            ],
            Execute);
    }

    private void Execute(byte[] input)
    {
        TryExecute(input);
        if (++_runs % SaveIntervalRuns == 0 || _runs == _goal)
        {
            _edges = _runs == _goal ? CountEdges() : _edges;
            _folder.WriteTotals(_runs, _earlierSeconds + Environment.CpuUsage.TotalTime.TotalSeconds, _edges);
        }
    }

    private void TryExecute(byte[] input)
    {
        try
        {
            target.Execute(input);
        }
        catch (Exception crash)
        {
            _folder.AddCrash(input, crash);
        }
    }

    // Counts the edges that the corpus reaches. It leaves the map empty, so libFuzzer learns nothing from it.
    private int CountEdges()
    {
        var reached = new bool[LibFuzzer.MapBytes];
        foreach (var file in Directory.GetFiles(_folder.Corpus))
        {
            TryExecute(File.ReadAllBytes(file));
            var map = fuzzer.Map;
            for (var edge = 0; edge < map.Length; edge++)
            {
                reached[edge] |= map[edge] != 0;
            }

            map.Clear();
        }

        return reached.Count(isReached => isReached);
    }
}
