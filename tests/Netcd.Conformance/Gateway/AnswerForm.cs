using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Netcd.Conformance.Gateway;

/// <summary>
/// An answer as text for comparison: the status, the relevant headers, and the body without the values that differ
/// between runs or builds.
/// </summary>
internal static partial class AnswerForm
{
    private static readonly string[] Headers =
    [
        "Access-Control-Allow-Headers", "Access-Control-Allow-Methods", "Access-Control-Allow-Origin", "Allow",
        "Content-Type", "Grpc-Metadata-Content-Type", "Location", "WWW-Authenticate", "X-Content-Type-Options",
    ];

    /// <param name="answer">The answer.</param>
    /// <param name="isOfFile">Whether the answer contains a hash of the whole database, in which each program stores
    /// its own records.</param>
    public static string Of(HttpAnswer answer, bool isOfFile = false)
    {
        var form = new StringBuilder();
        form.Append(CultureInfo.InvariantCulture, $"{answer.Status}\n");
        foreach (var name in Headers)
        {
            if (answer.Headers.TryGetValue(name, out var value))
            {
                form.Append(CultureInfo.InvariantCulture, $"{name}: {value}\n");
            }
        }

        var body = answer.Text;
        if (answer.Headers.GetValueOrDefault("Content-Type")?.StartsWith("application/json", StringComparison.Ordinal)
            == true)
        {
            // protojson deliberately varies by build whether it puts a space after a comma and a no-break space after
            // "proto:", so that no client relies on it.
            body = Comma().Replace(body, static match => match.Groups["text"].Success ? match.Value : ",");
            body = body.Replace("proto:\u00a0", "proto: ", StringComparison.Ordinal);

            body = WithoutRepeatedError(body);

            // Replace random values, times and the size of the database file.
            body = Random().Replace(body, "\"${name}\":\"*\"");

            // When a call times out, Go's gateway and the server end it at the same time. The text depends on which is
            // first.
            body = body.Replace(
                "stream terminated by RST_STREAM with error code: CANCEL", "context deadline exceeded",
                StringComparison.Ordinal);

            body = isOfFile ? FileHash().Replace(body, "\"hash\":*}") : body;

            // Remove the fields that etcd 3.5 does not have.
            body = Newer().Replace(body, "");
        }

        return form.Append(body).ToString();
    }

    /// <summary>Debian builds etcd 3.5 with the gateway of 3.6, whose errors do not repeat their message.</summary>
    public static string WithoutRepeatedError(string body) => RepeatedError().Replace(body, "\"message\":${text}");

    [GeneratedRegex("""(?:"message"):(?<text>"(\\.|[^"\\])*"),"error":\k<text>""")]
    private static partial Regex RepeatedError();

    [GeneratedRegex("""(?<text>"(\\.|[^"\\])*")|, """)]
    private static partial Regex Comma();

    [GeneratedRegex(
        """
        "((?<name>raft_term|raftTerm|dbSize|dbSizeInUse)":"\d+|(?<name>version|etcdserver)":"3\.[5-7]\.\d+|
        (?<name>TTL)":"\d{3,4}|(?<name>ID)":"\d{15,19}|(?<name>token)":"[^"]*)"
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Random();

    [GeneratedRegex("\"hash\":[1-9][0-9]*}$")]
    private static partial Regex FileHash();

    [GeneratedRegex(""","(hash_revision|storageVersion|dbSizeQuota|downgradeInfo|storage)":("[^"]*"|\{[^}]*\})""")]
    private static partial Regex Newer();
}
