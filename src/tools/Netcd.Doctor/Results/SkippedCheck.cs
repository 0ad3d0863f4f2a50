namespace Netcd.Doctor.Results;

/// <summary>Something that could not be checked, and so may be wrong.</summary>
public sealed record SkippedCheck(string Subject, string Reason) : RuleResult
{
    /// <summary>Whether a verdict without findings must mention it.</summary>
    public bool IsEssential { get; init; }
}
