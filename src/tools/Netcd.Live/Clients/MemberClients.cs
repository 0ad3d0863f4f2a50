using Netcd.Doctor.Observed;

namespace Netcd.Live.Clients;

/// <summary>The clients of one member, or why they are unknown.</summary>
public sealed record MemberClients(string Endpoint)
{
    /// <summary>Null if the member has answered.</summary>
    public string? Failure { get; init; }

    /// <summary>Whether the endpoint lacks the method: it is Go etcd, an older netcd, or a gRPC proxy.</summary>
    public bool NeedsNetcd { get; init; }

    public ulong MemberId { get; init; }

    public string Name { get; init; } = "";

    /// <summary>The length of the sample.</summary>
    public double Seconds { get; init; }

    public IReadOnlyList<SeenClient> Clients { get; init; } = [];

    /// <summary>The number of clients beyond the limit.</summary>
    public long More { get; init; }

    /// <summary>Connections that opened during the sample, and were too many to count.</summary>
    public long Uncounted { get; init; }
}
