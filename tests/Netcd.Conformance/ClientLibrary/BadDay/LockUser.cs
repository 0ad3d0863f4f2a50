using Netcd.Client;
using Netcd.TestKit;

namespace Netcd.Conformance.ClientLibrary.BadDay;

/// <summary>Three clients take turns with a lock.</summary>
internal sealed class LockUser(FaultScene scene) : IPackageUser
{
    private readonly EtcdClient[] _clients = [scene.AtVictim(), scene.AtVictim(), scene.AtVictim()];
    private readonly Exclusion _section = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly int[] _turns = new int[3];
    private Task _running = Task.CompletedTask;
    private int _failures;

    public async Task StartAsync()
    {
        _running = Task.WhenAll(Enumerable.Range(0, _clients.Length).Select(TakeTurnsAsync));
        await Eventually.TrueAsync(() => _turns.Min() > 0);
        Array.ForEach(_clients, scene.Spread);
    }

    public Task GoesOnAsync()
    {
        int[] before = [.. _turns];
        return UntilAsync("a client gets no turn", () => _turns.Zip(before).All(turns => turns.First > turns.Second + 1));
    }

    public Task StopsAsync()
    {
        var before = Volatile.Read(ref _failures);
        return UntilAsync("no call fails", () => Volatile.Read(ref _failures) > before && _section.Inside == 0);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        Array.ForEach(_clients, client => client.Dispose());
        _stop.Dispose();
        _section.AssertNoOverlap();
    }

    private static Task UntilAsync(string problem, Func<bool> isTrue) =>
        Eventually.UntilAsync(problem, () => Task.FromResult(isTrue()));

    private async Task TakeTurnsAsync(int number)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await using var held = await _clients[number].LockAsync("turns", FaultScene.TtlSeconds, _stop.Token);
                await _section.StayAsync(TimeSpan.FromMilliseconds(50), held.Lost);
                Interlocked.Increment(ref _turns[number]);
            }
            catch (Exception problem) when (problem is EtcdException or EtcdLockException or OperationCanceledException)
            {
                Interlocked.Increment(ref _failures);
            }
        }
    }
}
