namespace Netcd.Extensions.Hosting;

/// <summary>Options of a leader election.</summary>
public sealed record LeaderOptions
{
    /// <summary>
    /// Time in seconds after which another instance replaces a dead leader; at least 2. A leader stops its work when
    /// four fifths of it have passed without a renewal.
    /// </summary>
    public int TtlSeconds { get; init; } = 15;

    /// <summary>The text by which observers of the election know this instance.</summary>
    public string Candidate { get; init; } = $"{Environment.MachineName}/{Environment.ProcessId}";

    /// <summary>The service key of the client; null for the client without one.</summary>
    public object? ClientKey { get; init; }
}
