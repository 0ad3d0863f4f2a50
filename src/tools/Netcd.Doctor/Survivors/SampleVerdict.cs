namespace Netcd.Doctor.Survivors;

/// <summary>Whether a running member has the writes that were sampled from another member's files.</summary>
/// <param name="StoredId">The member whose files were read.</param>
/// <param name="RunningId">The member that was asked.</param>
/// <param name="Agrees">False if it has something else at the revision of a sample.</param>
public sealed record SampleVerdict(string StoredId, string RunningId, bool Agrees);
