using System.Text;
using Netcd.Base;
using Netcd.Tls.Files;

namespace Netcd.Setup.Folders;

/// <summary>Replaces single settings in a file that the operator may have edited, and keeps all other lines.</summary>
internal static class SettingLines
{
    /// <summary>Sets keys at the top level of a YAML file.</summary>
    /// <param name="file">The file.</param>
    /// <param name="lines">The new lines, as <c>key: value</c>.</param>
    public static string InYaml(LoadedFile file, IEnumerable<string> lines)
    {
        var text = SavedText.Decode(file.Contents, Encoding.UTF8);
        var first = text.Split('\n').FirstOrDefault(static line => line.Trim() is not ("" or "---" or ['#', ..]));
        return first is null or ['{' or ' ' or '\t', ..]
            ? throw new SetupException($"{file.Path} cannot be updated: its keys must begin their own lines")
            : lines.Aggregate(text, static (all, line) => Replace(all, line, ':'));
    }

    /// <summary>Sets a variable in a shell's file.</summary>
    public static string InShell(LoadedFile file, string line) =>
        Replace(SavedText.Decode(file.Contents, Encoding.UTF8), line, '=');

    private static string Replace(string text, string setting, char separator)
    {
        var key = KeyOf(setting, separator);
        var lines = new List<string>();
        var (isSet, isInValue) = (false, false);
        foreach (var line in text.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n'))
        {
            if (KeyOf(line, separator) == key)
            {
                lines.AddRange(isSet ? [] : [setting]);
                (isSet, isInValue) = (true, true);
            }
            else if (line.Trim() is "" or ['#', ..] || !(isInValue &= line is [' ' or '\t', ..] or ['-', ' ', ..]))
            {
                lines.Add(line);
            }
        }

        // In YAML, three dots end the document.
        lines.InsertRange(lines[^1].TrimEnd() == "..." ? lines.Count - 1 : lines.Count, isSet ? [] : [setting]);
        return string.Join('\n', lines) + "\n";
    }

    private static string KeyOf(string line, char separator) => line.Split(separator)[0].TrimEnd().Trim('"', '\'');
}
