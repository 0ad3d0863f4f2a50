namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>The rules in force. Whoever reads the file replaces them. Thread safe.</summary>
public sealed class KeyLimitSource(KeyLimitRules rules)
{
    private volatile KeyLimitRules _rules = rules;
    private volatile bool _isFileBad;

    public KeyLimitRules Rules
    {
        get => _rules;
        set => _rules = value;
    }

    /// <summary>Whether the file cannot be read or parsed now, so that the rules are older than it.</summary>
    public bool IsFileBad
    {
        get => _isFileBad;
        set => _isFileBad = value;
    }
}
