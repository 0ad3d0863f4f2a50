using System.Text.Json.Nodes;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Tests;

public sealed class QuestionTests
{
    [Theory]
    [InlineData("value",                              400, "invalid")]
    [InlineData("value?key=/a&rev=-1",                400, "invalid")]
    [InlineData("value?key=/a&rev=99999999999999999999", 400, "invalid")]
    [InlineData("value?key=/none",                    404, "missing")]
    [InlineData("value?key=%ZZ%",                     404, "missing")]
    [InlineData("value?key=/a&rev=2",                 410, "compacted")]
    [InlineData("folder?rev=2",                       410, "compacted")]
    [InlineData("changes?a=2",                        410, "compacted")]
    [InlineData("sides?key=/a&a=2&b=3",               410, "compacted")]
    [InlineData("changes?a=3&b=99",                   400, "invalid")]
    [InlineData("moment?time=1",                      404, "missing")]
    [InlineData("lease?lease=xyz",                    400, "invalid")]
    [InlineData("lease?lease=ffffffffffffffff",       404, "missing")]
    [InlineData("objects?kind=pods",                  404, "no-kubernetes")]
    [InlineData("state?backup=1",                     404, "missing")]
    public async Task A_question_without_an_answer_gets_the_same_reason_from_a_cluster_and_a_file(string path, int status, string kind)
    {
        await using var console = await RunningConsole.StartAsync();
        await console.Client.Kv.PutAsync("/a", "1");
        await console.Client.Kv.CompactAsync((await console.Client.Kv.PutAsync("/a", "2")).Header.Revision);
        foreach (var isFile in new[] { false, true })
        {
            await (isFile ? console.SnapshotAsync() : Task.CompletedTask);
            var (code, body) = await console.SendAsync(path);
            Assert.Equal((status, kind), ((int)code, (string?)JsonNode.Parse(body)!["error"]!["kind"]));
        }
    }

    [Fact]
    public async Task A_file_has_the_leases_users_and_keys_of_its_cluster_also_for_many_questions_at_once()
    {
        await using var console = await RunningConsole.StartAsync();
        var lease = (await console.Client.Leases.GrantAsync(3600)).ID;
        await console.Client.Kv.PutAsync(new byte[] { (byte)'/', 0xff, (byte)'/', 0 }, "v", new() { Lease = lease });
        await console.Client.Auth.UserAddAsync("ada", "password");
        await console.Client.Auth.RoleAddAsync("app");
        await console.Client.Auth.UserGrantRoleAsync("ada", "app");
        foreach (var isFile in new[] { false, true })
        {
            await (isFile ? console.SnapshotAsync() : Task.CompletedTask);
            await Task.WhenAll(Enumerable.Range(0, 20).Select(async _ =>
            {
                Assert.Equal("""["/%FF/%00"]""", (await console.AskAsync($"lease?lease={lease:x}"))["keys"]!.ToJsonString());
                Assert.Equal(3600, (int)(await console.AskAsync("leases"))["rows"]![0]!["granted"]!);
                Assert.Equal("""[{"name":"ada","roles":["app"]}]""", (await console.AskAsync("accounts"))["users"]!.ToJsonString());
                Assert.Equal("""[["/%FF/",1,5]]""", (await console.AskAsync("folder?prefix=/"))["entries"]!.ToJsonString());
                Assert.Equal("v", (string?)(await console.AskAsync("value?key=/%FF/%00"))["content"]);
            }));
        }
    }

    [Fact]
    public async Task Objects_are_compared_without_their_managed_fields()
    {
        await using var console = await RunningConsole.StartAsync();
        foreach (var name in new[] { "one", "two" })
        {
            await console.Client.Kv.PutAsync("/registry/pods/a/b", RunningConsole.Stored(
                $"{{apiVersion: v1, kind: Pod, metadata: {{name: b, managedFields: [{{manager: {name}}}]}}, spec: {{nodeName: {name}}}}}"));
        }

        var lines = (await console.AskAsync("sides?key=/registry/pods/a/b&a=2&b=3"))["lines"]!.AsArray();
        Assert.Equal(["  nodeName: one", "  nodeName: two"], lines.OfType<JsonArray>().Where(row => (bool)row[2]!).Select(row => (string?)(row[0] ?? row[1])));
    }

    [Theory]
    [InlineData("/plain/key",      "get /plain/key --rev=5")]
    [InlineData("a%20b%27$(id)",   "get 'a b'\\''$(id)' --rev=5")]
    [InlineData("-w",              "get --rev=5 -- -w")]
    [InlineData("a%0Ab%FF%27!",    "get $'a\\x0ab\\xff\\x27\\x21' --rev=5")]
    [InlineData("%E2%80%AEa",      "get $'\\xe2\\x80\\xaea' --rev=5")]
    [InlineData("/app%00/x",       null)]
    public void A_key_stays_one_word_of_a_command(string key, string? line) =>
        Assert.Equal(line, new ShellLine("get").Argument(UrlKey.Find($"key={key}", "key")).Flag("--rev", 5).Text());
}
