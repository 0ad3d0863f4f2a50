namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>The number of keys under a prefix, and the rule that applies to it.</summary>
public sealed record PrefixCount(KeyLimit Rule, ReadOnlyMemory<byte> Prefix, long Keys);
