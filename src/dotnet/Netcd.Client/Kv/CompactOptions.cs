namespace Netcd.Client;

/// <summary>Options of <see cref="KvClient.CompactAsync(long, CompactOptions, CancellationToken)"/>.</summary>
/// <example><code>await client.Kv.CompactAsync(revision, new CompactOptions { IsPhysical = true });</code></example>
public sealed record CompactOptions
{
    /// <summary>Whether to wait until the old revisions have been deleted from the database.</summary>
    public bool IsPhysical { get; init; }
}
