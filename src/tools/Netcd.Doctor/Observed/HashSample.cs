namespace Netcd.Doctor.Observed;

/// <summary>The hash of a member's keys. Two hashes can be compared only if both revisions are equal.</summary>
public sealed record HashSample(long Revision, long CompactRevision, uint Hash);
