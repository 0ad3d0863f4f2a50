using System.Collections.Concurrent;
using System.Diagnostics;
using Netcd.Load.Echo;

namespace Netcd.Load.Stalls;

/// <summary>
/// Lists the times in which a call took over 20 ms, with what two witnesses saw meanwhile. One only sleeps, and so
/// notices when the machine or the load generator stands still. The other syncs a file on the server's disk.
/// </summary>
internal sealed class StallLog : IDisposable
{
    private const double StallMilliseconds = 20;

    // A witness that is late by less has seen nothing unusual.
    private const double NoiseMilliseconds = 3;

    private static readonly TimeSpan WitnessPause = TimeSpan.FromMilliseconds(2);

    private readonly ConcurrentQueue<Spell> _calls = new();
    private readonly ConcurrentQueue<Spell> _syncs = new();
    private readonly ConcurrentQueue<Spell> _pauses = new();
    private readonly ConcurrentQueue<Spell> _collections = new();
    private readonly BareLog _file;
    private readonly Thread[] _witnesses;
    private volatile bool _isStopped;

    /// <param name="path">A new file on the server's disk.</param>
    public StallLog(string path)
    {
        _file = new BareLog(path);
        _witnesses = [new Thread(Sleep) { IsBackground = true }, new Thread(Write) { IsBackground = true }];
        Array.ForEach(_witnesses, witness => witness.Start());
    }

    public void NoteCall(Spell call)
    {
        if (call.Milliseconds > StallMilliseconds)
        {
            _calls.Enqueue(call);
        }
    }

    /// <summary>Prints the stalls of the measured part to standard error, which keeps them out of the tables.</summary>
    public void Print(string server, Spell measured)
    {
        var calls = _calls.Where(call => call.Ended > measured.Began && call.Began < measured.Ended).ToList();
        var stalls = Spell.Union(calls);
        Console.Error.WriteLine($"{server}: {stalls.Count} stalls of over {StallMilliseconds} ms");
        foreach (var stall in stalls)
        {
            var inside = calls.FindAll(call => call.Began >= stall.Began && call.Ended <= stall.Ended);
            var longest = inside.MaxBy(call => call.Milliseconds);

            // A collection stops both witnesses, and a machine that stands still also delays the sync.
            var collected = longest.CoveredBy(_collections);
            var paused = longest.CoveredBy(_collections.Concat(_pauses));
            var explained = longest.CoveredBy(_collections.Concat(_pauses).Concat(_syncs));
            var time = DateTime.UtcNow - Stopwatch.GetElapsedTime(longest.Began);
            Console.Error.WriteLine(
                $"  {time:HH:mm:ss.fff}, after {new Spell(measured.Began, longest.Began).Milliseconds / 1000:f3} s: "
                + $"{inside.Count} calls, the longest {longest.Milliseconds:f0} ms = load generator {collected:f0} "
                + $"+ machine {paused - collected:f0} + disk {explained - paused:f0} "
                + $"+ rest {longest.Milliseconds - explained:f0}");
        }
    }

    public void Dispose()
    {
        _isStopped = true;
        Array.ForEach(_witnesses, witness => witness.Join());
        _file.Dispose();
    }

    private void Sleep()
    {
        while (!_isStopped)
        {
            var (began, collected) = (Stopwatch.GetTimestamp(), GC.GetTotalPauseDuration());
            LoadSystemCalls.Sleep(WitnessPause);
            var slept = new Spell(began, Stopwatch.GetTimestamp());
            if (slept.Milliseconds > WitnessPause.TotalMilliseconds + NoiseMilliseconds)
            {
                var isOurs = (GC.GetTotalPauseDuration() - collected).TotalMilliseconds > slept.Milliseconds / 2;
                (isOurs ? _collections : _pauses).Enqueue(slept);
            }
        }
    }

    private void Write()
    {
        var record = new byte[512];
        while (!_isStopped)
        {
            LoadSystemCalls.Sleep(WitnessPause);
            var began = Stopwatch.GetTimestamp();
            _file.Append(record);
            _file.Sync();
            if (new Spell(began, Stopwatch.GetTimestamp()) is { Milliseconds: > NoiseMilliseconds } sync)
            {
                _syncs.Enqueue(sync);
            }
        }
    }
}
