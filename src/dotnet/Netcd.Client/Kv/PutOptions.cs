namespace Netcd.Client;

/// <summary>Options of <see cref="KvClient.PutAsync(EtcdBytes, EtcdBytes, PutOptions, CancellationToken)"/>.</summary>
/// <example><code>await client.Kv.PutAsync("key", "value", new PutOptions { Lease = lease.ID });</code></example>
public sealed record PutOptions
{
    /// <summary>The ID of the lease that the key belongs to; 0 means none.</summary>
    public long Lease { get; init; }

    /// <summary>Whether to return the previous value.</summary>
    public bool PreviousKv { get; init; }

    /// <summary>
    /// Whether to keep the current value. The given value must then be empty, and the key must exist.
    /// </summary>
    public bool IgnoreValue { get; init; }

    /// <summary>
    /// Whether to keep the current lease. <see cref="Lease"/> must then be 0, and the key must exist.
    /// </summary>
    public bool IgnoreLease { get; init; }

    internal PutRequest ToRequest(EtcdBytes key, EtcdBytes value) => new()
    {
        Key = key.Bytes,
        Value = value.Bytes,
        Lease = Lease,
        PrevKv = PreviousKv,
        IgnoreValue = IgnoreValue,
        IgnoreLease = IgnoreLease,
    };
}
