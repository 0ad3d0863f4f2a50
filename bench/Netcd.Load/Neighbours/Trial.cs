using System.Diagnostics;

namespace Netcd.Load.Neighbours;

/// <summary>Measures one program in one row at one size.</summary>
internal sealed class Trial(NeighbourRow row, Scene scene, BystanderProcess bystander, TimeSpan actLimit)
{
    // A heap varies by about this much under the second client's load alone.
    private const long MemoryNoiseBytes = 24L << 20;
    private const int RepetitionsMax = 2;

    // The server is quiet if it uses less than this share of a processor beyond the second client's load.
    private const double QuietShare = 0.15;

    private static readonly TimeSpan PrepareLimit = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan WarmUp = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Baseline = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan QuietLimit = TimeSpan.FromSeconds(15);

    // An idle netcd collects garbage once a minute.
    private static readonly TimeSpan LastReturnLimit = TimeSpan.FromSeconds(70);

    private TrialFigures _result = new();
    private double _cpuSecondsPerOperation;

    /// <param name="memoryLimit">How long to wait for memory before the act is repeated; null for neither.</param>
    public static TrialFigures Run(
        NeighbourRow row, int size, string program, BystanderProcess bystander, TimeSpan actLimit,
        TimeSpan? memoryLimit)
    {
        using var scene = new Scene(row, size);
        var trial = new Trial(row, scene, bystander, actLimit);
        try
        {
            scene.Start(program);
            trial.Measure(memoryLimit);
            return trial._result;
        }
        catch (TimeoutException problem)
        {
            return trial._result with { Exceeded = problem.Message };
        }
        catch (Exception problem) when (Scene.IsClientFailure(problem))
        {
            return trial._result with { Error = problem.GetBaseException().Message };
        }
        finally
        {
            bystander.Stop();
        }
    }

    private void Measure(TimeSpan? memoryLimit)
    {
        Prepare();
        StartBystander();
        var before = scene.Usage;
        try
        {
            scene.Run(row.Act, actLimit);
            WaitUntilQuiet();
        }
        finally
        {
            Collect();
            RecordCpu(before.CpuSeconds);
        }

        bystander.Stop();
        DeleteWrittenKeys();
        _result = _result with { LeftBytes = scene.Usage.AnonymousBytes - before.AnonymousBytes };
        if (memoryLimit is { } limit)
        {
            JudgeMemory(before.AnonymousBytes, limit);
        }
    }

    private void Prepare()
    {
        if (row.Prepare is not null)
        {
            scene.Run(row.Prepare, PrepareLimit);
            WaitUntilQuiet();
        }
    }

    // Also finds what an operation of the second client costs the server.
    private void StartBystander()
    {
        bystander.Start(scene.Endpoint.Port, scene.Health, row.IsProxied, scene.Token);
        Thread.Sleep(WarmUp);
        var (warmUp, cpuSeconds) = (bystander.Report(), scene.Usage.CpuSeconds);
        Thread.Sleep(Baseline);
        var alone = bystander.Report();
        _cpuSecondsPerOperation = (scene.Usage.CpuSeconds - cpuSeconds) / Math.Max(alone.Operations, 100);
        var error = warmUp.Add(alone).Error;
        LoadException.ThrowUnless(error is null, $"the second client fails even alone: {error}");
        _result = new TrialFigures();
    }

    private BystanderReport Collect()
    {
        var report = bystander.Report();
        _result = _result with { Seen = _result.Seen.Add(report) };
        return report;
    }

    private void RecordCpu(double beforeSeconds)
    {
        if (scene.IsRunning)
        {
            var seconds = scene.Usage.CpuSeconds - beforeSeconds - (_result.Seen.Operations * _cpuSecondsPerOperation);
            _result = _result with { CpuMilliseconds = Math.Max(0, seconds * 1000) };
        }
    }

    // What the server does after the client has left counts too, and so does an operation that still waits.
    private void WaitUntilQuiet()
    {
        Collect();
        for (var (clock, quietLooks) = (Stopwatch.StartNew(), 0); quietLooks < 2 && clock.Elapsed < QuietLimit;)
        {
            var cpuSeconds = scene.Usage.CpuSeconds;
            Thread.Sleep(Look);
            var report = Collect();
            var busySeconds = scene.Usage.CpuSeconds - cpuSeconds - (report.Operations * _cpuSecondsPerOperation);
            var isQuiet = busySeconds < QuietShare * Look.TotalSeconds
                && report.WaitMilliseconds < Look.TotalMilliseconds;
            quietLooks = isQuiet ? quietLooks + 1 : 0;
        }
    }

    private void DeleteWrittenKeys() => scene.Run(
        _ =>
        {
            var connection = scene.ConnectToMember();
            if (Requests.Delete(connection, Requests.Written) > 0 || row.ConsumesState)
            {
                Requests.Compact(connection);
            }
        },
        PrepareLimit);

    // A heap may grow over a few acts before it is collected. A leak grows with each, and no collection frees it.
    private void JudgeMemory(long beforeBytes, TimeSpan limit)
    {
        var first = WaitForMemory(beforeBytes, MemoryNoiseBytes, limit);
        var (left, leftMax) = (first, MemoryNoiseBytes);
        for (var repetition = 0; repetition < RepetitionsMax && left > leftMax; repetition++)
        {
            if (row.ConsumesState)
            {
                Prepare();
            }

            scene.Run(row.Act, actLimit);
            WaitUntilQuiet();
            DeleteWrittenKeys();
            leftMax = left + (first / 2);
            left = scene.Usage.AnonymousBytes - beforeBytes;
        }

        if (left > leftMax)
        {
            leftMax = first + (first / 2);
            left = WaitForMemory(beforeBytes, leftMax, LastReturnLimit);
        }

        var fate = left <= MemoryNoiseBytes ? MemoryFate.Returned
            : left <= leftMax ? MemoryFate.Reused : MemoryFate.Grows;
        _result = _result with { LeftBytes = left, Memory = fate };
    }

    private long WaitForMemory(long beforeBytes, long leftBytesMax, TimeSpan limit)
    {
        for (var clock = Stopwatch.StartNew(); ; Thread.Sleep(Look))
        {
            var left = scene.Usage.AnonymousBytes - beforeBytes;
            if (left <= leftBytesMax || clock.Elapsed > limit)
            {
                return left;
            }
        }
    }
}
