namespace Netcd.CommandLine.Flags;

/// <summary>The value of a flag, with one of pflag's types.</summary>
public abstract class FlagValue
{
    /// <summary>The type's name in pflag.</summary>
    public abstract string TypeName { get; }

    /// <summary>The value as pflag prints it.</summary>
    public abstract string Text { get; }

    /// <summary>The value of the flag when it is given without one; empty if it needs one.</summary>
    public virtual string ImpliedText => "";

    public abstract bool TrySet(string text, out string error);
}
