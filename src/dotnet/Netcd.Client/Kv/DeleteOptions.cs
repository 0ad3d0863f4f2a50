namespace Netcd.Client;

/// <summary>Options of <see cref="KvClient.DeleteAsync"/>.</summary>
/// <example><code>await client.Kv.DeleteAsync("users/", new DeleteOptions { IsPrefix = true });</code></example>
public sealed record DeleteOptions
{
    /// <summary>Whether to include all keys that start with the given key.</summary>
    public bool IsPrefix { get; init; }

    /// <summary>Whether to include the given key and all keys after it.</summary>
    public bool IsFromKey { get; init; }

    /// <summary>The end of the range, which is not deleted; empty for one key.</summary>
    public EtcdBytes RangeEnd { get; init; }

    /// <summary>Whether to return the deleted keys and values.</summary>
    public bool PreviousKv { get; init; }

    internal DeleteRangeRequest ToRequest(EtcdBytes key)
    {
        var range = Ranges.Of(key, IsPrefix, IsFromKey, RangeEnd);
        return new DeleteRangeRequest { Key = range.Key.Bytes, RangeEnd = range.End.Bytes, PrevKv = PreviousKv };
    }
}
