using System.Runtime.InteropServices;

namespace Netcd.Api.Kv;

/// <summary>The timestamps of a read; zero for steps that it did not need.</summary>
[StructLayout(LayoutKind.Auto)]
internal struct ReadTimes
{
    /// <summary>When the read started to wait.</summary>
    public long Started;

    /// <summary>When its read index was applied.</summary>
    public long Agreed;

    /// <summary>
    /// Returns when the whole request started, if the read itself started at <paramref name="began"/>.
    /// </summary>
    public readonly long Since(long began) => Started != 0 ? Started : began;
}
