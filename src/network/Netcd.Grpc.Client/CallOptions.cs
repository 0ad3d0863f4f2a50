namespace Netcd.Grpc.Client;

/// <summary>Options of a single call.</summary>
public sealed record CallOptions
{
    public static readonly CallOptions Default = new();

    /// <summary>Time limit of the call, which is also sent to the server; null for no limit.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Request metadata. Keys must be in lower case.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Metadata { get; init; } = [];
}
