namespace Netcd.Yaml;

/// <summary>A text is not valid YAML. The message has no position and no full stop.</summary>
public sealed class YamlTextException(string message, long line, long column, long lastLine) : Exception(message)
{
    /// <summary>Where the mistake begins, from 1.</summary>
    public long Line { get; } = line;

    /// <summary>The column in that line, from 1.</summary>
    public long Column { get; } = column;

    /// <summary>The line on which it ends, which is the one that Go names.</summary>
    public long LastLine { get; } = lastLine;

    /// <summary>The message after its line and column.</summary>
    public string WithPosition => $"line {Line}, column {Column}: {Message}";
}
