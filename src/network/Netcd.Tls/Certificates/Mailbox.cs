using System.Text;

namespace Netcd.Tls.Certificates;

/// <summary>A mail address (RFC 2821 section 4.1.2), without its quotes and with its domain in lower case.</summary>
internal readonly record struct Mailbox(string Local, string Domain)
{
    /// <summary>Returns null if the text is not a mail address.</summary>
    public static Mailbox? Parse(string text)
    {
        var isQuoted = text.StartsWith('"');
        var local = new StringBuilder();
        var at = isQuoted ? 1 : 0;
        for (; at < text.Length && text[at] != (isQuoted ? '"' : '@'); at++)
        {
            var isEscaped = text[at] == '\\';
            at += isEscaped ? 1 : 0;
            if (at == text.Length || !IsAllowed(text[at], isQuoted, isEscaped))
            {
                return null;
            }

            local.Append(text[at]);
        }

        var name = local.ToString();
        var rest = text.AsSpan(Math.Min(at + (isQuoted ? 1 : 0), text.Length));
        var hasValidDots = isQuoted
            || (name is not ("" or ['.', ..] or [.., '.']) && !name.Contains("..", StringComparison.Ordinal));
        return hasValidDots && rest is ['@', .. var domain] && NameSyntax.IsDomain(domain)
            ? new Mailbox(name, domain.ToString().ToLowerInvariant())
            : null;
    }

    private static bool IsAllowed(char character, bool isQuoted, bool isEscaped) => isQuoted
        ? character is not ('\0' or '\n' or '\r') && (isEscaped || character != '\t')
        : isEscaped || char.IsAsciiLetterOrDigit(character) || "!#$%&'*+-/=?^_`{|}~.".Contains(character);
}
