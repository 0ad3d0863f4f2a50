using Netcd.Base;
using Netcd.Base.GoSyntax;

namespace Netcd.CommandLine.Flags;

/// <summary>A flag with its current value.</summary>
public sealed class Flag(string name, char shorthand, string usage, FlagValue value)
{
    public string Name { get; } = name;

    /// <summary>The one-letter name; '\0' for none.</summary>
    public char Shorthand { get; } = shorthand;

    public string Usage { get; } = usage;

    public FlagValue Value { get; } = value;

    /// <summary>The default value as help pages show it.</summary>
    public string DefaultText { get; } = value.Text;

    public string Text => Value.Text;

    /// <summary>Whether the value was set by the command line or the environment.</summary>
    public bool IsChanged { get; private set; }

    /// <summary>Whether the command requires the flag.</summary>
    public bool IsRequired { get; set; }

    /// <summary>Whether help pages and completions omit the flag.</summary>
    public bool IsHidden { get; set; }

    /// <summary>Sets the value. Throws a <see cref="FlagException"/> if it is invalid.</summary>
    public void Set(string text)
    {
        if (!Value.TrySet(text, out var error))
        {
            var shown = Shorthand == '\0' ? $"--{Name}" : $"-{Shorthand}, --{Name}";
            var given = Value is ListValue { HasEndpoints: true } ? EndpointSecrets.HideAll(text) : text;
            throw new FlagException(
                $"invalid argument {GoText.Quote(given)} for {GoText.Quote(shown)} flag: {error}");
        }

        IsChanged = true;
    }
}
