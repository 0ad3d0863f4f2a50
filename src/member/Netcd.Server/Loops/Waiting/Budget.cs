namespace Netcd.Server.Loops.Waiting;

/// <summary>Limits the number and the size of the items that may wait in a queue. Thread safe.</summary>
internal sealed class Budget(int countMax, long bytesMax)
{
    private int _count;
    private long _bytes;

    /// <summary>
    /// Adds an item. False, without any change, if it would exceed a limit; a single item always fits.
    /// </summary>
    internal bool TryTake(long bytes)
    {
        var count = Interlocked.Increment(ref _count);
        var sum = Interlocked.Add(ref _bytes, bytes);
        if (count <= countMax && (sum <= bytesMax || count == 1))
        {
            return true;
        }

        Return(bytes);
        return false;
    }

    internal void Return(long bytes)
    {
        Interlocked.Decrement(ref _count);
        Interlocked.Add(ref _bytes, -bytes);
    }
}
