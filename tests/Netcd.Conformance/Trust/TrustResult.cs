using Netcd.Conformance.Trust.Generator;
using Netcd.Conformance.Trust.Probes;

namespace Netcd.Conformance.Trust;

/// <summary>The answers of both programs to one question about one PKI.</summary>
internal sealed record TrustResult(Pki Pki, TrustQuestion Question, TrustAnswer Go, TrustAnswer Netcd)
{
    /// <summary>Whether Go was asked again with the same PKI in plain files, and accepted it.</summary>
    public bool GoAcceptsPlainFiles { get; init; }

    public TrustOutcome Outcome => (Go.Accepts, Netcd.Accepts) switch
    {
        (false, true) when GoAcceptsPlainFiles => TrustOutcome.OnlyNetcdReadsTheFile,
        (false, true) => TrustOutcome.AcceptedAlthoughGoRefuses,
        (false, false) => TrustOutcome.BothRefuse,
        (true, true) when Go.Detail == Netcd.Detail => TrustOutcome.BothAccept,
        _ => ListedDifference.All.Any(listed => listed.Covers(this))
            ? TrustOutcome.ListedDifference
            : TrustOutcome.OtherDifference,
    };

    public bool IsFault => Outcome >= TrustOutcome.OtherDifference;

    public override string ToString() => $"  {Question}: {Outcome}\n    Go {Go}\n    netcd {Netcd}";
}
