namespace Netcd.WebConsole.Sources;

/// <summary>Collects garbage sooner than the runtime would. Thread safe.</summary>
/// <remarks>
/// A page of keys outlives a few collections, and then counts as old. The runtime lets such garbage grow to several
/// times the data in use. The console of a cluster keeps little, so a full collection takes milliseconds.
/// </remarks>
internal static class GarbageLimit
{
    private const long BytesMax = 12 << 20;

    private static long _keptBytes;

    public static void Enforce()
    {
        var kept = Volatile.Read(ref _keptBytes);
        if (GC.GetTotalMemory(forceFullCollection: false) > kept + Math.Max(kept / 4, BytesMax))
        {
            // The next pages need the memory again. Giving it back to the system would take longer than reading them.
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: true, compacting: true);
            Volatile.Write(ref _keptBytes, GC.GetTotalMemory(forceFullCollection: false));
        }
    }
}
