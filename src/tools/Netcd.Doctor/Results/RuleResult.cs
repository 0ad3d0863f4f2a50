namespace Netcd.Doctor.Results;

/// <summary>A <see cref="Finding"/> or a <see cref="SkippedCheck"/>.</summary>
public abstract record RuleResult;
