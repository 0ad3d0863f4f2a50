namespace Netcd.Server.KeyLimits;

/// <summary>One rule of <c>--key-limits</c>. Each prefix that matches its pattern has its own count.</summary>
/// <param name="Pattern">The prefixes.</param>
/// <param name="KeysMax">The number of keys that each may have; 0 if the action is none.</param>
/// <param name="Action">What happens at that number.</param>
/// <param name="Line">The rule's line in the file.</param>
public sealed record KeyLimit(PrefixPattern Pattern, long KeysMax, KeyLimitAction Action, int Line)
{
    /// <summary>Whether this rule applies to a prefix that the other one matches too.</summary>
    internal bool Overrides(KeyLimit other) =>
        (Pattern.Wildcards.Count, Line).CompareTo((other.Pattern.Wildcards.Count, other.Line)) < 0;
}
