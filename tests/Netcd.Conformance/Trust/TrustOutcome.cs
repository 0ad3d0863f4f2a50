namespace Netcd.Conformance.Trust;

/// <summary>How the answers of Go and netcd compare, from the best to the worst.</summary>
internal enum TrustOutcome
{
    BothAccept,
    BothRefuse,
    ListedDifference,

    /// <summary>Go cannot read a file in this form, and accepts the same PKI in plain files.</summary>
    OnlyNetcdReadsTheFile,
    OtherDifference,
    AcceptedAlthoughGoRefuses,
}
