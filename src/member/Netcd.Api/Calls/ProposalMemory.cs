namespace Netcd.Api.Calls;

/// <summary>
/// Cuts the memory of short proposals from shared blocks. An entry stays in the log's memory for a while, so it
/// survives a garbage collection, and the collector moves one block much faster than a hundred arrays. Entries leave
/// the log in the order in which they came, so a block is not kept long for one of them.
/// </summary>
internal static class ProposalMemory
{
    private const int BlockBytes = 16 * 1024;
    private const int SharedBytesMax = 1024;

    [ThreadStatic]
    private static Memory<byte> _free;

    /// <summary>Returns memory that is never used again for anything else. It may contain old bytes.</summary>
    public static Memory<byte> Take(int bytes)
    {
        if (bytes > SharedBytesMax)
        {
            return GC.AllocateUninitializedArray<byte>(bytes);
        }

        var free = _free.Length >= bytes ? _free : GC.AllocateUninitializedArray<byte>(BlockBytes);
        _free = free[bytes..];
        return free[..bytes];
    }
}
