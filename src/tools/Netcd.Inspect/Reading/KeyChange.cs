namespace Netcd.Inspect.Reading;

/// <summary>A write or a deletion of a key.</summary>
/// <param name="Revision">The revision of the change.</param>
/// <param name="IsDeletion">Whether the key was deleted.</param>
/// <param name="Key">The key after the change; a deletion has no value.</param>
public sealed record KeyChange(long Revision, bool IsDeletion, StoredKey Key)
{
    /// <summary>When a continuous backup recorded the change. Other stores keep no times.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>If the backup recorded the change late: the earliest time at which it can have happened.</summary>
    public DateTimeOffset? NotBefore { get; init; }
}
