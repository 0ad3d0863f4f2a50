namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>One rule of <c>--key-limits</c>. Each prefix that matches its pattern has its own count.</summary>
public sealed class KeyLimit(PrefixPattern pattern, long keysMax, KeyLimitAction action)
{
    public PrefixPattern Pattern => pattern;

    /// <summary>The number of keys that each prefix may have; 0 if the action is none.</summary>
    public long KeysMax => keysMax;

    public KeyLimitAction Action => action;

    /// <summary>The account of the only prefix of a rule without wildcards, once a put has found it.</summary>
    internal PrefixAccount? Account { get; set; }
}

public enum KeyLimitAction
{
    Refuse,
    Warn,

    /// <summary>Exempts the keys under the prefix from other rules.</summary>
    None,
}
