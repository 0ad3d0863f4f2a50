namespace Netcd.Web;

/// <summary>Limits of the JSON gateway, each with its reason.</summary>
internal static class WebLimits
{
    /// <summary>
    /// Maximum number of JSON bytes for each byte that a message may have. Base64 needs 4 bytes for 3, an escaped
    /// character 6, and a short operation in a transaction about 5. A longer body consists mostly of spaces or unknown
    /// fields.
    /// </summary>
    public const int JsonBytesPerMessageByte = 8;

    /// <summary>
    /// Total size of the request bodies longer than 64 KiB that the gateway reads at once. With the default limit of 2
    /// MiB for a message and 8 bytes of JSON for each of its bytes, this is enough for four of the longest bodies.
    /// Further clients wait.
    /// </summary>
    public const long LongBodiesBytes = 64 * 1024 * 1024;

    /// <summary>
    /// Minimum speed in bytes per second for a long body while others wait. The longest body then takes one minute.
    /// </summary>
    public const int LongBodyBytesPerSecond = 256 * 1024;

    /// <summary>
    /// Maximum number of long bodies that wait, with a little more than 64 KiB for each. Further ones are rejected.
    /// </summary>
    public const int LongBodiesWaiting = 1024;

    /// <summary>How soon after its request a client may close its side without giving the request up.</summary>
    public static readonly TimeSpan HalfCloseDelay = TimeSpan.FromMilliseconds(100);
}
