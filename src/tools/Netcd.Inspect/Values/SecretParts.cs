using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Values;

/// <summary>
/// Finds and replaces the secrets inside a value: fields with a name such as "password", the same in a text, passwords
/// in URLs, and private keys in PEM.
/// </summary>
internal static partial class SecretParts
{
    // A name may go on after "password", as in passwordHash. After the others it mostly names no secret: secretName.
    private const string Name = @"(?:passw(?:or)?d[\w.-]{0,30}|passphrase|secret|token|credentials?"
        + @"|(?:api|access|secret|private|client)[_.-]?key(?:-data)?)";

    // In a list of variables, the field "name" says what the field "value" holds.
    private const string Assignment = Name
        + @"(?:\\?[""']?,?\s{0,40}\\?[""']?value)?\\?[""']?[ \t]{0,40}[:=][ \t]{0,40}"
        + @"(?:""(?<secret>(?>[^""\\\n]|\\.)+)|'(?<secret>[^'\n]+)|[|>][-+]?(?<secret>(?>\r?\n[ \t][^\n]*)+)"
        + @"|(?!true\b|false\b|null\b|\{\})(?<secret>[^\s""'][^\r\n]*))";

    private const string Url = @"://[^\s/:@]{0,200}:(?<secret>[^\s/@]{1,200})@";
    private const string Pem = @"PRIVATE KEY(?: BLOCK)?-----(?<secret>(?>[^-]+|-(?!----END))+)";
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;
    private const int TimeoutMilliseconds = 10_000;

    /// <summary>Returns the secrets in a value. If it must be hidden as a whole, that is one empty text.</summary>
    public static HashSet<string> In(ValueContent value)
    {
        HashSet<string> found = new(StringComparer.Ordinal);
        return Replace(value, Note) is null ? [""] : found;

        string Note(string secret)
        {
            found.Add(secret);
            return "";
        }
    }

    /// <summary>Returns a copy with each secret replaced; null if nothing of the value may be shown.</summary>
    public static ValueContent? Replace(ValueContent value, Func<string, string> replace)
    {
        try
        {
            return value switch
            {
                { Fields: { } fields } => ValueContent.OfFields(
                    Replace(fields, isSecret: false, !value.IsOfApiServer, replace) as JsonObject ?? []),
                { IsText: true } => ValueContent.OfText(Replace(value.Text(), replace)),
                { Stored.Encryption: null } or { Stored: null }
                    when InText().IsMatch(Encoding.Latin1.GetString(value.Bytes.Span)) => null,
                _ => value,
            };
        }
        catch (RegexMatchTimeoutException)
        {
            return null;
        }
    }

    // In an object of Kubernetes, a structure with such a name only refers to a secret, as a volume does.
    private static JsonNode? Replace(JsonNode? node, bool isSecret, bool takesStructures, Func<string, string> replace)
    {
        var holdsSecrets = isSecret && takesStructures;
        switch (node)
        {
            case JsonObject members:
                var isVariable = NameEnd().IsMatch(new ObjectPart(members)["name"].Text);
                return new JsonObject(members.Select(one => KeyValuePair.Create(one.Key, Replace(
                    one.Value, holdsSecrets || (isVariable && one.Key == "value") || NameEnd().IsMatch(one.Key),
                    takesStructures, replace))));
            case JsonArray items:
                return new JsonArray([.. items.Select(item => Replace(item, holdsSecrets, takesStructures, replace))]);
            case JsonValue value when value.GetValueKind() is JsonValueKind.String or JsonValueKind.Number
                && value.ToString() is { Length: > 0 } text:
                var shown = isSecret ? replace(text) : Replace(text, replace);
                return isSecret || shown != text ? JsonValue.Create(shown) : value.DeepClone();
            default:
                return node?.DeepClone();
        }
    }

    private static string Replace(string text, Func<string, string> replace) => InText().Replace(
        text, match => match.Value[..(match.Groups["secret"].Index - match.Index)]
            + replace(match.Groups["secret"].Value)
            + match.Value[(match.Groups["secret"].Index + match.Groups["secret"].Length - match.Index)..]);

    [GeneratedRegex(Name + "$", Options, TimeoutMilliseconds)]
    private static partial Regex NameEnd();

    [GeneratedRegex($"{Pem}|{Url}|{Assignment}", Options | RegexOptions.ExplicitCapture, TimeoutMilliseconds)]
    private static partial Regex InText();
}
