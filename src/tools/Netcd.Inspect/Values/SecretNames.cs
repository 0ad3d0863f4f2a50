using System.Buffers;
using System.Text.RegularExpressions;

namespace Netcd.Inspect.Values;

/// <summary>Guesses from the name of a field, a variable or a flag whether its value is a secret.</summary>
internal static partial class SecretNames
{
    // Only the end of a longer name is looked at.
    private const int LengthMax = 64;

    // A name may go on after "password", as in passwordHash. After the others it mostly names no secret: secretName.
    // The short words must begin a word, or "bypass" would be one. A variable in capitals may end with any word that
    // does not say that it only refers to a secret.
    private const string Ends = """
        (?: passw(?:or)?d[\w.-]{0,30} | passphrase | secret | (?<!pull)secrets | tokens? | credentials?
          | (?: api | access | secret | private | client | encryption | signing | master | license | account | auth
              | session | shared | ssh ) [_.-]?keys?(?:-data|_base)?
          | (?<![a-z]) (?:pass(?<!(?-i:proxy_pass))|pwd|pw|dsn) | (?:require|db|pg)pass
          | auths | masterauth | basic[_.-]?auth | authorization
          | (?-i: (?<=[a-z])(?:Pass|Pwd) | (?<=[A-Z\d]_)(?:KEY|(?<!CERT_)AUTH|SALT)
                | (?<![A-Z]) (?:PASS|SECRET|TOKEN|(?:API|ACCESS|PRIVATE|SECRET)_KEY)
                  _(?!NAME|FILE|PATH|DIR|URL|URI|ID$|TTL|REF|TYPE|ENABLED|EXPIR) [A-Z\d]+ ) ) $
        """;

    /// <summary>Each such name has one of these, and most texts have none.</summary>
    public static SearchValues<string> Hints { get; } = SearchValues.Create(
        ["pass", "pw", "secret", "token", "credential", "key", "auth", "salt", "dsn"],
        StringComparison.OrdinalIgnoreCase);

    public static bool IsName(ReadOnlySpan<char> name) =>
        name.ContainsAny(Hints) && End().IsMatch(name[Math.Max(0, name.Length - LengthMax)..]);

    /// <summary>Whether the argument after this one is a secret.</summary>
    public static bool IsFlag(ReadOnlySpan<char> word) =>
        word.StartsWith('-') && !word.ContainsAny("= ") && IsName(word);

    [GeneratedRegex(
        Ends,
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace,
        SecretText.TimeoutMilliseconds)]
    private static partial Regex End();
}
