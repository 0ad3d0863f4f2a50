using System.Diagnostics.CodeAnalysis;

namespace Netcd.Base.GoSyntax;

/// <summary>Parses URLs that Go's programs accept, but the framework does not.</summary>
public static class GoUrl
{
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
}
