using System.Diagnostics.CodeAnalysis;

namespace Netcd.Base.GoSyntax;

/// <summary>Splits and parses URLs as Go does, which accepts some that the framework does not.</summary>
public static class GoUrl
{
    /// <summary>Splits any text where Go's url.Parse does. One without a scheme begins with its address.</summary>
    public static UrlParts Split(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var (scheme, rest) = text.Split("://", 2) is [var before, var after] && IsScheme(before)
            ? (before.ToLowerInvariant(), after)
            : ("", text);
        var place = rest.Split('?', '#')[0];
        var authority = place.Split('/')[0];
        var at = authority.LastIndexOf('@');
        return new UrlParts(
            scheme, rest, at < 0 ? null : authority[..at], authority[(at + 1)..], place[authority.Length..]);
    }

    /// <summary>
    /// Parses an absolute URL. Any host may stand in brackets, as in <c>https://[127.0.0.1]:2379</c>. Scripts write
    /// that to cover both versions of IP.
    /// </summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out Uri? url)
    {
        ArgumentNullException.ThrowIfNull(text);
        var open = text.IndexOf("://", StringComparison.Ordinal) + 3;
        if (open >= 3 && text.AsSpan(open) is ['[', .. var rest]
            && rest.IndexOfAny(":/@[]") is > 0 and var length && rest[length..] is "]" or [']', ':' or '/', ..])
        {
            text = string.Concat(text.AsSpan(0, open), rest[..length], rest[(length + 1)..]);
        }

        return Uri.TryCreate(text, UriKind.Absolute, out url);
    }

    private static bool IsScheme(string text) => text is [var first, ..] && char.IsAsciiLetter(first)
        && text.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '+' or '-' or '.');
}
