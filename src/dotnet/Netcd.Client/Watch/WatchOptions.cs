namespace Netcd.Client;

/// <summary>Options of <see cref="WatchClient.WatchAsync"/>.</summary>
/// <example>
/// <code>
/// // Everything that happened since a list was read.
/// var list = await client.Kv.GetAsync("users/", new GetOptions { IsPrefix = true });
/// var options = new WatchOptions { IsPrefix = true, StartRevision = list.Header.Revision + 1 };
/// </code>
/// </example>
public sealed record WatchOptions
{
    /// <summary>Whether to include all keys that start with the given key.</summary>
    public bool IsPrefix { get; init; }

    /// <summary>Whether to include the given key and all keys after it.</summary>
    public bool IsFromKey { get; init; }

    /// <summary>The end of the range, which is not watched; empty for one key.</summary>
    public EtcdBytes RangeEnd { get; init; }

    /// <summary>The first revision to return; 0 returns only new changes.</summary>
    public long StartRevision { get; init; }

    /// <summary>Whether to return the previous value with each change.</summary>
    public bool PreviousKv { get; init; }

    /// <summary>Whether the server sends periodic progress notifications while there are no changes.</summary>
    public bool ProgressNotify { get; init; }

    /// <summary>Whether the first batch confirms that the server has created the watch.</summary>
    public bool CreatedNotify { get; init; }

    /// <summary>Whether to leave out puts.</summary>
    public bool FilterPut { get; init; }

    /// <summary>Whether to leave out deletions.</summary>
    public bool FilterDelete { get; init; }

    /// <summary>
    /// Whether the server may split large batches. The client still returns all events of a revision together.
    /// </summary>
    public bool IsFragmented { get; init; }

    internal WatchCreateRequest ToRequest(EtcdBytes key)
    {
        var range = Ranges.Of(key, IsPrefix, IsFromKey, RangeEnd);
        var request = new WatchCreateRequest
        {
            Key = range.Key.Bytes,
            RangeEnd = range.End.Bytes,
            StartRevision = StartRevision,
            PrevKv = PreviousKv,
            ProgressNotify = ProgressNotify,
            Fragment = IsFragmented,
        };
        if (FilterPut)
        {
            request.Filters.Add(WatchCreateRequest.Types.FilterType.Noput);
        }

        if (FilterDelete)
        {
            request.Filters.Add(WatchCreateRequest.Types.FilterType.Nodelete);
        }

        return request;
    }
}
