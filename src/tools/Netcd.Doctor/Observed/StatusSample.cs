namespace Netcd.Doctor.Observed;

/// <summary>A member's status at one moment. IDs are hexadecimal, as <c>etcdctl member list</c> prints them.</summary>
public sealed record StatusSample
{
    /// <summary>When the answer arrived, in seconds since the examination began.</summary>
    public double At { get; set; }

    /// <summary>When the question was sent; null if that is unknown. The status is of a moment between.</summary>
    public double? SentAt { get; set; }

    /// <summary>Empty if the member refused its status, so that this was read from its metrics.</summary>
    public string ClusterId { get; set; } = "";

    public required string MemberId { get; set; }

    public string Version { get; set; } = "";

    public bool HasLeader { get; set; }

    public bool IsLeader { get; set; }

    public bool IsLearner { get; set; }

    public long Term { get; set; }

    public long CommittedIndex { get; set; }

    public long AppliedIndex { get; set; }

    public long Revision { get; set; }

    public long SizeBytes { get; set; }

    public long InUseBytes { get; set; }

    /// <summary>Zero if it is unknown, and negative if there is no quota.</summary>
    public long QuotaBytes { get; set; }

    public IReadOnlyList<RaisedAlarm> Alarms { get; set; } = [];

    /// <summary>Returns the time that has certainly passed between an earlier status and this one.</summary>
    internal double SecondsAfter(StatusSample earlier) => (SentAt ?? At) - earlier.At;
}
