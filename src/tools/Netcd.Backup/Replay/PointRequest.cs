namespace Netcd.Backup.Replay;

/// <summary>The moment that a user asks for. With neither a revision nor a time, it is the newest.</summary>
public sealed record PointRequest(
    long? Revision = null, DateTimeOffset? Time = null, int? Timeline = null, string? ClusterId = null);
