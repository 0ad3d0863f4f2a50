namespace Netcd.Inspect.Reading;

/// <summary>
/// An expected failure, such as a compacted revision or a missing file. The message is for the user.
/// </summary>
public sealed class StoreReadException(string message, Exception? reason = null) : Exception(message, reason)
{
    /// <summary>Whether the user lacks the permission for the keys.</summary>
    public bool IsDenied { get; init; }

    /// <summary>Whether a compaction has removed the revision.</summary>
    public bool IsCompacted { get; init; }
}
