namespace Netcd.Conformance.Trust;

/// <summary>How the answers of Go and netcd compare, from the best to the worst.</summary>
internal enum TrustOutcome
{
    BothAccept,
    BothRefuse,
    ListedDifference,
    OtherDifference,
    AcceptedAlthoughGoRefuses,
}
