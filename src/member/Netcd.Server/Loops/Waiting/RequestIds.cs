using Netcd.Base;

namespace Netcd.Server.Loops.Waiting;

/// <summary>
/// Creates ids of requests: <c>member (16 bits) | milliseconds at start (40 bits) | counter (8 bits)</c>. The counter
/// carries over into all 48 lower bits, so that ids differ between members and restarts. Source: etcd's pkg/idutil.
/// Thread safe.
/// </summary>
internal sealed class RequestIds
{
    private const int SuffixBits = 48;
    private const int CounterBits = 8;
    private const int TimeBits = 40;
    private const ulong SuffixMask = (1UL << SuffixBits) - 1;

    private readonly ulong _prefix;
    private ulong _suffix;

    internal RequestIds(MemberId member, DateTimeOffset start)
    {
        _prefix = member.Value << SuffixBits;
        _suffix = ((ulong)start.ToUnixTimeMilliseconds() & ((1UL << TimeBits) - 1)) << CounterBits;
    }

    internal ulong Next()
    {
        var id = _prefix | (Interlocked.Increment(ref _suffix) & SuffixMask);
        return id != 0 ? id : Next();
    }
}
