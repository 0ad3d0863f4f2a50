namespace Netcd.Conformance.ClientLibrary.BadDay;

/// <summary>Counts those who are inside a section that only one may enter.</summary>
internal sealed class Exclusion
{
    private int _inside;
    private int _entries;
    private int _overlaps;

    public int Inside => Volatile.Read(ref _inside);

    public int Entries => Volatile.Read(ref _entries);

    public async Task StayAsync(TimeSpan time, CancellationToken end)
    {
        Interlocked.Add(ref _overlaps, Interlocked.Increment(ref _inside) - 1);
        Interlocked.Increment(ref _entries);
        await Task.Delay(time, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Interlocked.Decrement(ref _inside);
    }

    public void AssertNoOverlap() => Assert.Equal(0, Volatile.Read(ref _overlaps));
}
