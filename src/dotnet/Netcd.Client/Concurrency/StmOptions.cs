namespace Netcd.Client;

/// <summary>Options of a <see cref="Stm"/>.</summary>
/// <example><code>new StmOptions { Prefetch = ["a", "b"] }</code></example>
public sealed record StmOptions
{
    /// <summary>Which changes of other clients make the transaction run again.</summary>
    public StmIsolation Isolation { get; init; }

    /// <summary>Keys to read in one call before the function runs, to save later calls.</summary>
    public IReadOnlyList<EtcdBytes> Prefetch { get; init; } = [];
}
