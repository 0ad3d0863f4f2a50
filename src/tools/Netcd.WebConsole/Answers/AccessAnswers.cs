using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.Inspect.Access;
using Netcd.Inspect.Reading;
using Netcd.Offline.Reading;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>Leases, users and roles.</summary>
internal static class AccessAnswers
{
    private const int LeasesMax = 100;
    private const int KeysMax = 500;
    private const int AccountsMax = 500;

    public static IEnumerable<ApiRoute> Routes =>
        [new("leases", LeasesAsync), new("lease", LeaseAsync), new("accounts", AccountsAsync)];

    private static long IdOf(Question question, string name) => question.Text(name) is not { Length: > 0 } text ? 0
        : long.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id) ? id
        : throw RefusalException.Invalid("a lease's ID is a number in hex");

    // Files have no such commands, but their buckets can be printed.
    private static string? Command(Question question, ShellLine line, string bucket) => question.Source switch
    {
        ClusterSource => question.Source.Command(line),
        FileSource { Store: FileReader } file =>
            new ShellLine("etcdutl db dump").Argument(file.Name).Flag("--bucket", bucket).Text(),
        _ => null,
    };

    private static async Task LeasesAsync(Question question)
    {
        var (start, access) = ((ulong)IdOf(question, "start"), await question.Source.AccessAsync(question));
        var all = await access.ListLeasesAsync(question.Cancellation);
        var ids = all.Select(static id => (ulong)id).Where(id => id >= start).Order().Take(LeasesMax + 1).ToList();
        var rows = new JsonArray();
        foreach (var id in ids.Take(LeasesMax))
        {
            if (await access.FindLeaseAsync((long)id, keysMax: 0, question.Cancellation) is { } lease)
            {
                rows.Add((JsonNode)Json((long)id, lease));
            }
        }

        await question.SendAsync(
            new()
            {
                ["count"] = all.Count,
                ["rows"] = rows,
                ["next"] = ids.Count > LeasesMax ? ValueAnswers.LeaseText((long)ids[^1]) : "",
            },
            Command(question, new ShellLine("lease list"), "lease"));
    }

    private static async Task LeaseAsync(Question question)
    {
        var (id, access) = (IdOf(question, "lease"), await question.Source.AccessAsync(question));
        var lease = await access.FindLeaseAsync(id, KeysMax + 1, question.Cancellation)
            ?? throw RefusalException.Missing("the lease has expired, or never existed");
        var answer = Json(id, lease);
        (answer["keys"], answer["hasMore"]) =
            (Question.List(lease.Keys.Take(KeysMax).Select(UrlKey.Of)), lease.Keys.Count > KeysMax);
        await question.SendAsync(
            answer, Command(question, new ShellLine($"lease timetolive {id:x16} --keys"), "lease"));
    }

    // Each request for a user or a role goes through the log.
    private static Task AccountsAsync(Question question) =>
        question.Source.Answers.SendAsync(question, ObjectAnswers.Age, async () =>
        {
            var access = await question.Source.AccessAsync(question);
            var accounts = await access.ReadAccountsAsync(AccountsMax, question.Cancellation);
            var answer = new JsonObject
            {
                ["isEnabled"] = accounts.IsEnabled,
                ["leftOut"] = accounts.LeftOut,
                ["users"] = Question.List(
                    accounts.Users, static one =>
                        new JsonObject { ["name"] = one.Name, ["roles"] = Question.List(one.Roles) }),
                ["roles"] = Question.List(accounts.Roles, static one => new JsonObject
                {
                    ["name"] = one.Name,
                    ["permissions"] = Question.List(one.Permissions, Json),
                }),
                ["rolesCommand"] = Command(question, new ShellLine("role list"), "authRoles"),
            };
            return (answer, Command(question, new ShellLine("user list"), "authUsers"));
        });

    private static JsonObject Json(long id, LeaseFacts lease) => new()
    {
        ["id"] = ValueAnswers.LeaseText(id),
        ["granted"] = lease.GrantedSeconds,
        ["remaining"] = lease.RemainingSeconds,
    };

    private static JsonObject Json((string Access, KeySpan Span) permission) => new()
    {
        ["access"] = permission.Access,
        ["key"] = UrlKey.Of(permission.Span.Start),
        ["end"] = UrlKey.Of(permission.Span.End),
        ["isPrefix"] = KeySpan.Prefix(permission.Span.Start).End.Span.SequenceEqual(permission.Span.End.Span),
    };
}
