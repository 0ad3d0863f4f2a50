using System.Text;

namespace Netcd.Kubernetes.Yaml;

/// <summary>The YAML styles that the characters of a text allow.</summary>
/// <param name="HasBreak">Whether the text has more than one line.</param>
/// <param name="AllowsPlain">Whether it can be written without quotes.</param>
/// <param name="AllowsSingleQuotes">Whether it can be written in single quotes, because it needs no escapes.</param>
/// <param name="AllowsBlock">Whether it can be written as a block of lines after <c>|</c>.</param>
internal readonly record struct YamlTraits(bool HasBreak, bool AllowsPlain, bool AllowsSingleQuotes, bool AllowsBlock)
{
    private const string MarksAtStart = "#,[]{}&*!|>'\"%@`";

    public static YamlTraits Of(string text)
    {
        // Three dashes or dots separate documents.
        var hasMark = text is ['-', '-', '-', ..] or ['.', '.', '.', ..];
        var (hasBreak, hasSpecial, breakThenSpace, spaceThenBreak) = (false, false, false, false);
        var previous = '\0';
        for (var index = 0; index < text.Length; index++)
        {
            var character = text[index];
            var isBreak = IsBreak(character);
            hasBreak |= isBreak;
            hasSpecial |= !IsPrintable(character);
            breakThenSpace |= character == ' ' && IsBreak(previous);
            spaceThenBreak |= isBreak && previous == ' ';
            var endsWord = index + 1 == text.Length || text[index + 1] is ' ' or '\t';
            hasMark |= index == 0
                ? MarksAtStart.Contains(character, StringComparison.Ordinal) || (character is '?' or '-' && endsWord)
                : character == '#' && (previous is ' ' or '\t' || IsBreak(previous));
            hasMark |= character == ':' && endsWord;
            previous = character;
        }

        var endsWithSpace = text.EndsWith(' ');
        var isFramed = endsWithSpace || text.StartsWith(' ');
        var canStandAsIs = !spaceThenBreak && !hasSpecial;
        return new YamlTraits(
            hasBreak,
            AllowsPlain: canStandAsIs && !breakThenSpace && !isFramed && !hasBreak && !hasMark,
            AllowsSingleQuotes: canStandAsIs && !breakThenSpace,
            AllowsBlock: canStandAsIs && !endsWithSpace);
    }

    public static bool IsBreak(char character) => character is '\r' or '\n' or '\u0085' or '\u2028' or '\u2029';

    public static bool IsBreak(Rune rune) => rune.IsBmp && IsBreak((char)rune.Value);

    /// <summary>Characters above U+FFFF count as not printable, so emoji are escaped.</summary>
    public static bool IsPrintable(char character) => character switch
    {
        '\n' or (>= ' ' and <= '~') => true,
        < '\u00a0' or '\ufeff' or '\ufffe' or '\uffff' => false,
        _ => !char.IsSurrogate(character),
    };
}
