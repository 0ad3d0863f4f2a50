using Netcd.Conformance.Scenes.Clients;

namespace Netcd.Conformance.Scenes.Verdicts;

/// <summary>How one cluster came through a scene.</summary>
internal sealed record SceneOutcome(IReadOnlyList<ClientCounts> Clients)
{
    /// <summary>The longest time in which no client had a write acknowledged.</summary>
    public TimeSpan Outage { get; init; }

    /// <summary>By how much the term increased.</summary>
    public ulong Terms { get; init; }

    /// <summary>The time from the end of the faults until every member had caught up; null if that took too long.</summary>
    public TimeSpan? Level { get; init; }

    /// <summary>How long after its TTL a lease ended that nobody renewed; null if it never did.</summary>
    public TimeSpan? LeaseDelay { get; init; }

    public long PeerBytes { get; init; }

    /// <summary>The part of them that one copy of each acknowledged write of a fault explains. A cluster that is down has none.</summary>
    public long BulkBytes { get; init; }

    /// <summary>Whether a member has answered with the value that a fault has damaged.</summary>
    public bool ServesDamage { get; init; }

    /// <summary>False if no member served at the end, so that lost writes, leases and locks are unknown.</summary>
    public bool IsDataChecked { get; init; } = true;

    /// <summary>The largest memory of a member, without the pages of mapped files.</summary>
    public long PeakBytes { get; init; }

    /// <summary>How often a process exited by itself, or was ended by its supervisor.</summary>
    public int Exits { get; init; }

    public int FailedCommands { get; init; }

    /// <summary>How many members serve no linearizable read at the end.</summary>
    public int MembersDown { get; init; }

    /// <summary>Whether the others have different hashes.</summary>
    public bool MembersDiffer { get; init; }

    /// <summary>False if the members' logs lack <see cref="FaultScene.Reaction"/>.</summary>
    public bool HasReacted { get; init; } = true;

    /// <summary>The last log lines of the processes that exited.</summary>
    public string LastWords { get; init; } = "";
}
