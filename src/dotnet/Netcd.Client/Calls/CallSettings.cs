namespace Netcd.Client.Calls;

/// <summary>Settings that apply to all calls of one view of a client.</summary>
internal sealed record CallSettings
{
    /// <summary>Time limit of a call including its retries; null for no limit.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Whether calls fail at once if the member has no leader.</summary>
    public bool RequireLeader { get; init; }

    /// <summary>
    /// If set, calls and watches leave a member that cannot reach a quorum. They wait for a leader, unless
    /// <see cref="RequireLeader"/> is set too.
    /// </summary>
    public FailoverOptions? Failover { get; init; }

    /// <summary>Whether a member's "no leader" means trying again.</summary>
    public bool WaitsForLeader => Failover is not null && !RequireLeader;

    /// <summary>Whether calls fail at once if no endpoint can be reached.</summary>
    public bool FailsFast { get; init; }

    /// <summary>The endpoint to call; null for any.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The token to send; null for the client's own.</summary>
    public string? Token { get; init; }

    /// <summary>Whether a stream is opened without a new login. Its user must handle a token that is refused.</summary>
    public bool KeepsToken { get; init; }
}
