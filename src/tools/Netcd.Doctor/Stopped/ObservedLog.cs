namespace Netcd.Doctor.Stopped;

/// <param name="MemberId">In hexadecimal digits.</param>
/// <param name="ClusterId">In hexadecimal digits.</param>
/// <param name="Last">The last whole entry.</param>
/// <param name="Committed">
/// The last entry that the log states as committed. After a crash, later ones may be too.
/// </param>
public sealed record ObservedLog(string MemberId, string ClusterId, LogPosition Last, LogPosition Committed)
{
    /// <summary>Whether a start reads it from the first entry on, and so needs no database.</summary>
    public bool IsComplete { get; init; }
}
