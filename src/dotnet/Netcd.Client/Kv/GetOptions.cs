namespace Netcd.Client;

/// <summary>Options of <see cref="KvClient.GetAsync"/>.</summary>
/// <example>
/// <code>
/// var page = await client.Kv.GetAsync("users/", new GetOptions { IsPrefix = true, Limit = 100 });
/// foreach (var pair in page.Kvs)
/// {
///     Console.WriteLine($"{pair.Key.ToStringUtf8()} = {pair.Value.ToStringUtf8()}");
/// }
/// </code>
/// </example>
public sealed record GetOptions
{
    /// <summary>Whether to include all keys that start with the given key.</summary>
    public bool IsPrefix { get; init; }

    /// <summary>Whether to include the given key and all keys after it.</summary>
    public bool IsFromKey { get; init; }

    /// <summary>The end of the range, which is not read; empty for one key.</summary>
    public EtcdBytes RangeEnd { get; init; }

    /// <summary>Maximum number of keys to return; 0 returns all.</summary>
    public long Limit { get; init; }

    /// <summary>The revision to read; 0 reads the latest.</summary>
    public long Revision { get; init; }

    /// <summary>The order of the returned keys.</summary>
    public RangeRequest.Types.SortOrder SortOrder { get; init; }

    /// <summary>The field by which the returned keys are ordered.</summary>
    public RangeRequest.Types.SortTarget SortTarget { get; init; }

    /// <summary>
    /// Whether one member may answer without asking the others. This costs less, but the answer may be outdated.
    /// </summary>
    public bool IsSerializable { get; init; }

    /// <summary>Whether to return keys without their values.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>Whether to return only the number of keys.</summary>
    public bool CountOnly { get; init; }

    /// <summary>Return only keys that were last written at this revision or later; 0 means no limit.</summary>
    public long MinModRevision { get; init; }

    /// <summary>Return only keys that were last written at this revision or earlier; 0 means no limit.</summary>
    public long MaxModRevision { get; init; }

    /// <summary>Return only keys that were created at this revision or later; 0 means no limit.</summary>
    public long MinCreateRevision { get; init; }

    /// <summary>Return only keys that were created at this revision or earlier; 0 means no limit.</summary>
    public long MaxCreateRevision { get; init; }

    /// <summary>Options that read only the key with the prefix that was created first.</summary>
    public static GetOptions FirstCreated { get; } = new()
    {
        IsPrefix = true,
        Limit = 1,
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = RangeRequest.Types.SortOrder.Ascend,
    };

    /// <summary>Options that read only the key with the prefix that was created last.</summary>
    public static GetOptions LastCreated { get; } = FirstCreated with
    {
        SortOrder = RangeRequest.Types.SortOrder.Descend,
    };

    internal RangeRequest ToRequest(EtcdBytes key)
    {
        var range = Ranges.Of(key, IsPrefix, IsFromKey, RangeEnd);

        // The server returns keys in this order anyway. If a request asks for it, the server reads all keys before it
        // applies the limit.
        var isNatural = SortTarget == RangeRequest.Types.SortTarget.Key
            && SortOrder == RangeRequest.Types.SortOrder.Ascend;
        return new RangeRequest
        {
            Key = range.Key.Bytes,
            RangeEnd = range.End.Bytes,
            Limit = Limit,
            Revision = Revision,
            SortOrder = isNatural ? RangeRequest.Types.SortOrder.None : SortOrder,
            SortTarget = SortTarget,
            Serializable = IsSerializable,
            KeysOnly = KeysOnly,
            CountOnly = CountOnly,
            MinModRevision = MinModRevision,
            MaxModRevision = MaxModRevision,
            MinCreateRevision = MinCreateRevision,
            MaxCreateRevision = MaxCreateRevision,
        };
    }
}
