namespace Netcd.Native.Processes;

/// <summary>Limits what the C library takes of this process's address space and memory.</summary>
public static class AddressSpace
{
    /// <summary>
    /// If the process's address space is limited (RLIMIT_AS, <c>ulimit -v</c>), makes all threads share one heap.
    /// Otherwise the C library reserves 64 MiB for almost every thread that allocates. Call this before there are such
    /// threads.
    /// </summary>
    public static void SpareIfLimited()
    {
        if (LibC.GetLimit(LibC.LimitAddressSpace, out var limit) == 0
            && limit.Current != ulong.MaxValue)
        {
            _ = LibC.SetAllocatorOption(LibC.AllocatorArenasMax, 1);
        }
    }

    /// <summary>
    /// Returns memory to the system that the C library keeps for reuse. This is most of the memory that TLS connections
    /// used.
    /// </summary>
    public static void ReturnFreeMemory()
    {
        try
        {
            _ = LibC.TrimAllocator(0);
        }
        catch (EntryPointNotFoundException)
        {
            // Only glibc has this function, and only glibc keeps that much memory.
        }
    }
}
