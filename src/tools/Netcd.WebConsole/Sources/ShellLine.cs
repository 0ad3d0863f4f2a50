using System.Globalization;
using System.Text;
using Netcd.Base;
using Netcd.Doctor.Results;

namespace Netcd.WebConsole.Sources;

/// <summary>A command without its program, quoted for a shell. Names from the store stay single words.</summary>
/// <param name="words">Words of our own.</param>
public sealed class ShellLine(string words)
{
    private readonly List<string> _flags = [];
    private readonly List<string> _arguments = [];
    private bool _needsDashes;
    private bool _hasZero;

    /// <summary>Adds a flag, unless the value is empty.</summary>
    public ShellLine Flag(string name, string? value) => string.IsNullOrEmpty(value)
        ? this
        : Flags([$"{name}={value}"]);

    /// <summary>Adds a flag, unless the value is 0.</summary>
    public ShellLine Flag(string name, long value) => value == 0 ? this : Flags([$"{name}={value}"]);

    public ShellLine Flags(IEnumerable<string> flags)
    {
        _flags.AddRange(flags.Select(flag => Quote(Encoding.UTF8.GetBytes(flag))));
        return this;
    }

    public ShellLine Argument(string text) => Argument(Encoding.UTF8.GetBytes(text));

    public ShellLine Argument(ReadOnlyMemory<byte> bytes)
    {
        _needsDashes |= bytes.Span is [(byte)'-', ..];
        _arguments.Add(Quote(bytes.Span));
        return this;
    }

    /// <summary>Returns the line; null if a word has a zero byte, at which a shell would cut it.</summary>
    public string? Text() => _hasZero ? null
        : _needsDashes ? string.Join(' ', [words, .. _flags, "--", .. _arguments])
        : string.Join(' ', [words, .. _arguments, .. _flags]);

    private string Quote(ReadOnlySpan<byte> bytes)
    {
        _hasZero |= bytes.Contains((byte)0);
        var text = Encoding.UTF8.GetString(bytes);
        if (VisibleText.Of(bytes) == text)
        {
            return CommandText.Quote(text);
        }

        var quoted = new StringBuilder("$'");
        foreach (var one in bytes)
        {
            _ = one is >= 0x20 and < 0x7f and not ((byte)'\'' or (byte)'\\' or (byte)'!')
                ? quoted.Append((char)one)
                : quoted.Append(CultureInfo.InvariantCulture, $"\\x{one:x2}");
        }

        return quoted.Append('\'').ToString();
    }
}
