using Netcd.Doctor.Results;
using Netcd.Doctor.Stopped;

namespace Netcd.Doctor.Observed;

/// <summary>What was seen of a member on its own machine. Its name and endpoint are from its settings.</summary>
public sealed record NodeObservation(string Name, string Endpoint)
{
    /// <summary>From its files; empty if they do not tell.</summary>
    public string MemberId { get; set; } = "";

    /// <summary>Whether it certainly does not run.</summary>
    public bool IsStopped { get; set; }

    /// <summary>The ID of its process, if a signal or a debugger has suspended that.</summary>
    public int? SuspendedProcess { get; set; }

    /// <summary>The other programs that listen at the URLs of a stopped member, as sentences.</summary>
    public IReadOnlyList<string> TakenPorts { get; set; } = [];

    /// <summary>What its log and its disk tell, in the form of a report; null if it is stopped.</summary>
    public MemberReport? Report { get; set; }

    /// <summary>The fatal error that its log has since it last served or was stopped.</summary>
    public MemberError? Ending { get; set; }

    /// <summary>Its last distinct errors since its last start, the oldest first.</summary>
    public IReadOnlyList<MemberError> Errors { get; set; } = [];

    /// <summary>Null unless it is stopped.</summary>
    public DirectoryObservations? Files { get; set; }

    public IReadOnlyList<SkippedCheck> Unchecked { get; set; } = [];
}
