namespace Netcd.Server.KeyLimits;

public enum KeyLimitAction
{
    Refuse,
    Warn,

    /// <summary>Exempts the prefix from a pattern.</summary>
    None,
}
