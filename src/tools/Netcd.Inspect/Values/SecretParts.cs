using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Values;

/// <summary>
/// Guesses and replaces the secrets inside a value: fields, variables and arguments with a name such as "password", the
/// same in a text, passwords in URLs, and private keys in PEM.
/// </summary>
internal static partial class SecretParts
{
    // A name may go on after "password", as in passwordHash. After the others it mostly names no secret: secretName.
    // The short words must begin a word, or "bypass" would be one.
    private const string Name = """
        (?: passw(?:or)?d[\w.-]{0,30} | passphrase | secret | (?<!pull)secrets | tokens? | credentials?
          | (?: api | access | secret | private | client | encryption | signing | master | license | account | auth
              | session | shared | ssh ) [_.-]?keys?(?:-data|_base)?
          | (?<![a-z]) (?:pass|pwd|pw|dsn) | (?-i: (?<=[a-z])(?:Pass|Pwd) | (?<=[A-Z\d]_)(?:KEY|AUTH|SALT) )
          | (?:require|db|pg)pass | masterauth | basic[_.-]?auth | authorization )
        """;

    // In a list of variables, the field "name" says what the field "value" holds.
    private const string Assignment = Name + """"
        (?: \\?["']?,?\s{0,40}\\?["']?value )? \\?["']? [ \t]{0,40} [:=] [ \t]{0,40}
        (?: """ (?<secret>(?>[^"]|"(?!""))+)
          | " (?<secret>(?>[^"\\\n]|\\.)+)
          | ' (?<secret>(?>[^'\n]|'')+)
          | (?:[|>][-+]?)? (?<secret>(?>(?:\r?\n){1,9}[ \t][^\r\n]*)+)
          | (?! (?:true|false|null|\{\}|\[\])[\s,}\]] | (?:true|false|null)$ | \{\\?"secretName )
            (?<secret>[^\s"'][^\r\n]*) )
        """";

    // The argument after a flag: in a list of JSON, in a list of YAML, or in a line for a shell.
    private const string Argument = Name + """
        (?<= (?<![\w.-]) -[\w.-]{1,100} )
        (?: \\?["'] , \s{0,200} \\?["'] (?!--) (?<secret>(?>[^"'\\\n]|\\[^"]|\\"(?![,\]])|'(?![,\]]))+)
          | ["']? \r?\n [ \t]{0,200} -\ (?!["']?--) (?<secret>[^\r\n]+)
          | (?:[ \t]|\\\r?\n){1,200}
            (?: \\?" (?<secret>(?>[^"\n])+) | ' (?<secret>(?>[^'\n])+) | (?!--) (?<secret>(?>[^\s"'\\])\S*) ) )
        """;

    private const string Element = Name + ">(?<secret>[^<\\s][^<]*)";

    // Digits before a slash or a semicolon are a port.
    private const string Url =
        """:(?:\\?/){2} [^\s/:@]{0,200} : (?!\d{1,5}(?:\\?/|;)) (?<secret>[^\s"]{1,200}) @""";

    private const string Pem = @"PRIVATE\ KEY(?:\ BLOCK)?----- (?<secret>(?>[^-]+|-(?!----END))+)";
    private const int TimeoutMilliseconds = 10_000;

    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
        | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture;

    // Each match has one of these, and most texts have none.
    private static readonly SearchValues<string> Hints =
        SearchValues.Create(
            ["pass", "pw", "secret", "token", "credential", "key", "auth", "salt", "dsn", "@"],
            StringComparison.OrdinalIgnoreCase);

    private static readonly JsonWriterOptions Indented =
        new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Returns the secrets of a value in their order; null if it must be hidden as a whole.</summary>
    public static List<string>? In(ValueContent value)
    {
        List<string> found = [];
        try
        {
            if ((value.Fields ?? value.OtherJson()) is { } json)
            {
                Visit(json, isSecret: false, !value.IsOfApiServer, Note);
            }
            else if (value.IsText)
            {
                Replace(value.Text(), Note);
            }
            else if (value.Stored?.Encryption is null)
            {
                Replace(Encoding.Latin1.GetString(value.Bytes.Span), Note);
                return found.Count > 0 ? null : found;
            }

            return found;
        }
        catch (RegexMatchTimeoutException)
        {
            return null;
        }

        string Note(string secret)
        {
            found.Add(secret);
            return secret;
        }
    }

    /// <summary>Returns a copy with each secret replaced; null if nothing of the value may be shown.</summary>
    /// <param name="value">The value.</param>
    /// <param name="replace">Gets a secret, and its number among those of the value.</param>
    public static ValueContent? Replace(ValueContent value, Func<string, int, string> replace)
    {
        if (value.Secrets is not { Count: > 0 })
        {
            return value.Secrets is null ? null : value;
        }

        var number = 0;
        string Next(string secret) => replace(secret, number++);
        try
        {
            if ((value.Fields?.DeepClone() ?? value.OtherJson()) is not { } json)
            {
                return ValueContent.OfText(Replace(value.Text(), Next));
            }

            Visit(json, isSecret: false, !value.IsOfApiServer, Next);
            return value.Fields is null ? ValueContent.OfText(TextOf(json)) : ValueContent.OfFields(json.AsObject());
        }
        catch (RegexMatchTimeoutException)
        {
            return null;
        }
    }

    // Replaces the secrets below a node. Returns a new text for the node itself; null if it stays.
    // In an object of Kubernetes, a structure with such a name only refers to a secret, as a volume does.
    private static string? Visit(JsonNode? node, bool isSecret, bool takesStructures, Func<string, string> replace)
    {
        var holdsSecrets = isSecret && takesStructures;
        if (node is JsonObject members)
        {
            var isVariable = members.Any(static one => (Is(one.Key, "name") || Is(one.Key, "key"))
                && IsName(new ObjectPart(one.Value).Text));
            for (var index = 0; index < members.Count; index++)
            {
                var (name, member) = members.GetAt(index);
                var hides = holdsSecrets || (isVariable && Is(name, "value")) || IsName(name);
                if (Visit(member, hides, takesStructures, replace) is { } text)
                {
                    members.SetAt(index, text);
                }
            }
        }

        for (var index = 0; node is JsonArray items && index < items.Count; index++)
        {
            var isArgument = index > 0 && IsFlag(new ObjectPart(items[index - 1]).Text)
                && !new ObjectPart(items[index]).Text.StartsWith("--", StringComparison.Ordinal);
            if (Visit(items[index], holdsSecrets || isArgument, takesStructures, replace) is { } text)
            {
                items[index] = text;
            }
        }

        return node is JsonValue && node.GetValueKind() is JsonValueKind.String or JsonValueKind.Number
            && node.ToString() is { Length: > 0 } own and not ("true" or "false")
            && (isSecret ? replace(own) : Replace(own, replace)) is var shown && shown != own
                ? shown
                : null;
    }

    private static bool Is(string name, string word) => name.Equals(word, StringComparison.OrdinalIgnoreCase);

    private static bool IsFlag(string word) => word.StartsWith('-') && !word.AsSpan().ContainsAny("= ") && IsName(word);

    private static bool IsName(string name) => name.AsSpan().ContainsAny(Hints) && NameEnd().IsMatch(name);

    internal static string Replace(string text, Func<string, string> replace) =>
        !text.AsSpan().ContainsAny(Hints) ? text : InText().Replace(text, match =>
        {
            var secret = match.Groups["secret"];
            var start = secret.Index - match.Index;
            return match.Value[..start] + replace(secret.Value) + match.Value[(start + secret.Length)..];
        });

    private static string TextOf(JsonNode json)
    {
        var text = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(text, Indented))
        {
            json.WriteTo(writer);
        }

        return Encoding.UTF8.GetString(text.WrittenSpan);
    }

    [GeneratedRegex(Name + "$", Options, TimeoutMilliseconds)]
    private static partial Regex NameEnd();

    [GeneratedRegex($"{Pem}|{Url}|{Assignment}|{Argument}|{Element}", Options, TimeoutMilliseconds)]
    private static partial Regex InText();
}
