namespace Netcd.Bbolt;

/// <summary>Limits of the format and of this engine, with the reason for each value.</summary>
public static class BboltLimits
{
    /// <summary>Longest key; bbolt's MaxKeySize.</summary>
    public const int KeyBytesMax = 32768;

    /// <summary>
    /// Longest value. bbolt's MaxValueSize is 2^31 - 2; a .NET array, which also has to hold the page header, is a
    /// little shorter.
    /// </summary>
    public const int ValueBytesMax = 0x7FF0_0000;

    /// <summary>bbolt looks for metas at page sizes from 1 KiB to 16 MiB, so no other size is valid.</summary>
    public const int PageSizeBytesMin = 1024;

    /// <inheritdoc cref="PageSizeBytesMin"/>
    public const int PageSizeBytesMax = 1024 << 14;

    /// <summary>
    /// The free-page tree counts pages in 32-bit integers. This allows 4 TiB with pages of 4 KiB, far more than etcd
    /// uses.
    /// </summary>
    internal const ulong PagesMax = 1UL << 30;

    /// <summary>
    /// Deepest tree. Every branch page has at least two children, and two keys of maximum length fill 64 KiB, so 32
    /// levels hold more than a file can. A deeper path is a cycle.
    /// </summary>
    internal const int TreeDepthMax = 32;

    /// <summary>
    /// The count field of a page header has 16 bits, and 0xFFFF has a special meaning in freelist pages.
    /// </summary>
    internal const int ElementsPerPageMax = 0xFFFE;
}
