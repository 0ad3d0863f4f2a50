namespace Netcd.Base;

/// <summary>Words of commands that an operator pastes into a POSIX shell.</summary>
public static class ShellText
{
    public static string Quote(string word) =>
        word.Length > 0 && word.All(static c => char.IsAsciiLetterOrDigit(c) || "_-+=:,./@%".Contains(c))
            ? word
            : $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
