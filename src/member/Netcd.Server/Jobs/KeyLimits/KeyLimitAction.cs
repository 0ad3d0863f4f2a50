namespace Netcd.Server.Jobs.KeyLimits;

public enum KeyLimitAction
{
    Refuse,
    Warn,

    /// <summary>Exempts the keys under the prefix from other rules.</summary>
    None,
}
