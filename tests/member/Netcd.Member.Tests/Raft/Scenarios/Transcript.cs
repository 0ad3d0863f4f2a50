using System.Text;
using Netcd.Base;

namespace Netcd.Raft.Tests.Scenarios;

/// <summary>The output of a command, including the members' log lines.</summary>
internal sealed class Transcript : IMemberLog
{
    private static readonly string[] LevelNames = ["DEBUG", "INFO", "WARN", "ERROR"];

    private StringBuilder _text = new();

    /// <summary>Log lines below this level are omitted; at 4 and above, all lines are.</summary>
    public int Level { get; set; }

    public bool IsQuiet => Level >= 5;

    public int Length => _text.Length;

    public static int ParseLevel(string name) =>
        Array.IndexOf(["DEBUG", "INFO", "WARN", "ERROR", "FATAL", "NONE"], name.ToUpperInvariant());

    public bool IsEnabled(RaftLogLevel level) => Level <= (int)level;

    public void Log(RaftLogLevel level, string message, params ReadOnlySpan<(string Key, object? Value)> fields) => Write($"{LevelNames[(int)level]} {message}\n");

    public void Write(string text)
    {
        if (!IsQuiet)
        {
            _text.Append(text);
        }
    }

    /// <summary>Runs an action and indents its lines by two columns.</summary>
    public void Indent(Action action)
    {
        var outer = _text;
        _text = new StringBuilder();
        action();
        var inner = _text.ToString();
        _text = outer;
        foreach (var line in inner.TrimEnd('\n').Split('\n'))
        {
            _text.Append(inner.Length == 0 ? string.Empty : $"  {line}\n");
        }
    }

    public string Take()
    {
        var text = _text.ToString();
        _text.Clear();
        return text;
    }
}
