using System.Globalization;
using System.Text;

namespace Netcd.Kubernetes.Yaml;

/// <summary>Writes one text in one of YAML's styles.</summary>
internal sealed class YamlScalarWriter(YamlLine line, string text, bool canFold)
{
    private const int ColumnMax = 80;
    private const string Escaped = "\0\a\b\t\n\v\f\r\u001b\"\\\u0085\u00a0\u2028\u2029";
    private const string Letters = "0abtnvfre\"\\N_LP";

    private static readonly Rune Space = new(' ');

    private readonly Rune[] _runes = [.. text.EnumerateRunes()];

    public void WritePlain()
    {
        line.Separate();
        for (var index = 0; index < _runes.Length; index++)
        {
            if (FoldsAt(index) && !IsSpace(index + 1))
            {
                line.StartLine();
            }
            else
            {
                line.Put(_runes[index]);
                line.HasOnlyIndention = false;
            }
        }

        line.EndScalar();
    }

    public void WriteSingleQuoted()
    {
        line.Indicator("'", needsSpace: true);
        var isAfterBreak = false;
        for (var index = 0; index < _runes.Length; index++)
        {
            var rune = _runes[index];
            if (YamlTraits.IsBreak(rune))
            {
                line.Break(rune);
                line.HasOnlyIndention = true;
                isAfterBreak = true;
                continue;
            }

            if (IsInside(index) && FoldsAt(index) && !IsSpace(index + 1))
            {
                line.StartLine();
                continue;
            }

            if (isAfterBreak && !IsSpace(index))
            {
                line.StartLine();
                isAfterBreak = false;
            }

            if (rune.Value == '\'')
            {
                line.Put('\'');
            }

            line.Put(rune);
            line.HasOnlyIndention = false;
        }

        line.Indicator("'", needsSpace: false);
    }

    public void WriteDoubleQuoted()
    {
        // Like go-yaml, look for a byte order mark at the start of the text, not at the current character.
        var startsWithMark = text.StartsWith('\ufeff');
        line.Indicator("\"", needsSpace: true);
        for (var index = 0; index < _runes.Length; index++)
        {
            var rune = _runes[index];
            if (startsWithMark || NeedsEscape(rune))
            {
                Escape(rune);
            }
            else if (IsInside(index) && FoldsAt(index))
            {
                line.StartLine();
                if (IsSpace(index + 1))
                {
                    line.Put('\\');
                }
            }
            else
            {
                line.Put(rune);
            }
        }

        line.Indicator("\"", needsSpace: false);
    }

    public void WriteLiteral()
    {
        line.Indicator("|", needsSpace: true);
        if (IsSpace(0) || YamlTraits.IsBreak(_runes[0]))
        {
            line.Indicator("2", needsSpace: false);
        }

        if (!YamlTraits.IsBreak(_runes[^1]))
        {
            line.Indicator("-", needsSpace: false);
        }
        else if (_runes.Length == 1 || YamlTraits.IsBreak(_runes[^2]))
        {
            line.Indicator("+", needsSpace: false);
        }

        line.StartBlock();
        var isAfterBreak = true;
        foreach (var rune in _runes)
        {
            if (YamlTraits.IsBreak(rune))
            {
                line.Break(rune);
                line.HasOnlyIndention = true;
                isAfterBreak = true;
                continue;
            }

            if (isAfterBreak)
            {
                line.StartLine();
                isAfterBreak = false;
            }

            line.Put(rune);
            line.HasOnlyIndention = false;
        }
    }

    // A long line is folded at the first space that does not follow another one.
    private bool FoldsAt(int index) =>
        canFold && line.Column > ColumnMax && IsSpace(index) && (index == 0 || !IsSpace(index - 1));

    private bool IsInside(int index) => index > 0 && index < _runes.Length - 1;

    private bool IsSpace(int index) => index < _runes.Length && _runes[index] == Space;

    private static bool NeedsEscape(Rune rune) =>
        !rune.IsBmp || rune.Value is '"' or '\\'
        || YamlTraits.IsBreak(rune) || !YamlTraits.IsPrintable((char)rune.Value);

    private void Escape(Rune rune)
    {
        var index = rune.IsBmp ? Escaped.IndexOf((char)rune.Value, StringComparison.Ordinal) : -1;
        var escape = index >= 0 ? Letters[index].ToString() : rune.Value switch
        {
            <= 0xff => $"x{rune.Value:X2}",
            <= 0xffff => string.Create(CultureInfo.InvariantCulture, $"u{rune.Value:X4}"),
            _ => string.Create(CultureInfo.InvariantCulture, $"U{rune.Value:X8}"),
        };
        line.Put('\\');
        foreach (var character in escape)
        {
            line.Put(character);
        }
    }
}
