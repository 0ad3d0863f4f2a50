using System.Text;

namespace Netcd.WebConsole.Tests;

public sealed class HiddenSecretTests
{
    // The same letters as text, and in base64 at each alignment.
    private const string Plain = "hunter2hunter2hunter2";

    private static readonly string[] Forms = [Plain[..14], "aHVudGVyMmh1", "dW50ZXIyaHVu", "bnRlcjJodW50"];

    [Theory]
    [InlineData("/registry/secrets/shop/db",      "object")]
    [InlineData("/registry/secrets/shop/db",      "cut")]
    [InlineData("/registry/secrets/shop/db",      "renamed")]
    [InlineData("/registry/secrets/shop/other",   "object")]
    [InlineData("/elsewhere/db",                  "object")]
    [InlineData("/elsewhere/db",                  "json")]
    [InlineData("/app/DB_Password",               "text")]
    [InlineData("/app/tokens/ci",                 "fields")]
    [InlineData("/app/credentials/kubeconfig",    "manifest")]
    public async Task No_answer_has_the_value_until_it_is_asked_for(string key, string form)
    {
        await using var console = await RunningConsole.StartAsync();
        await console.Client.Kv.PutAsync("/registry/namespaces/shop", RunningConsole.Stored("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"));
        await console.Client.Kv.PutAsync(key, Value(form, Plain + "-old"));
        await console.Client.Kv.PutAsync(key, Value(form, Plain + "-new"));
        string[] ofKey = ["value?", "value?format=yaml&", "value?format=json&", "value?format=text&", "value?format=hex&", "value?rev=3&managed=1&", "history?", "sides?a=3&b=4&", "sides?a=1&b=4&", "restore-plan?"];
        string[] others = ["folder", "objects?kind=secrets", "secrets", "problems", "owners", "space", "changes", $"search?values=1&text={Plain}", "search?values=1&text=aHVudGVy"];
        foreach (var isFile in new[] { false, true })
        {
            await (isFile ? console.SnapshotAsync() : Task.CompletedTask);
            foreach (var path in ofKey.Select(one => $"{one}key={key}").Concat(others))
            {
                var answer = await console.AskAsync(path);
                Assert.All(Forms, one => Assert.DoesNotContain(one, answer.ToJsonString(), StringComparison.Ordinal));
                Assert.Empty(path.StartsWith("search", StringComparison.Ordinal) ? answer["keys"]!.AsArray() : []);
            }

            var revealed = await console.AskAsync($"value?key={key}&format=hex&reveal=1");
            Assert.Equal(Convert.ToBase64String(Value(form, Plain + "-new")), (string?)revealed["content"]);
        }
    }

    [Fact]
    public async Task A_change_of_a_hidden_secret_shows_which_entry_differs()
    {
        await using var console = await RunningConsole.StartAsync();
        foreach (var data in new[] { "{a: YQ==, b: Yg==}", "{a: YQ==, b: Yw==}" })
        {
            await console.Client.Kv.PutAsync("/registry/secrets/ns/s", RunningConsole.Stored($"{{apiVersion: v1, kind: Secret, metadata: {{name: s, namespace: ns}}, data: {data}}}"));
        }

        var history = await console.AskAsync("history?key=/registry/secrets/ns/s");
        Assert.Matches(@"^~ data.b: .*\(before\).*\(after\)", (string?)Assert.Single(history["changes"]![0]!["lines"]!.AsArray()));
    }

    [Fact]
    public async Task Other_objects_are_shown_whatever_their_name()
    {
        await using var console = await RunningConsole.StartAsync();
        await console.Client.Kv.PutAsync("/registry/pods/n/token-cleaner", RunningConsole.Stored("{apiVersion: v1, kind: Pod, metadata: {name: token-cleaner}, spec: {nodeName: one}}"));
        Assert.Contains("nodeName: one", (string?)(await console.AskAsync("value?key=/registry/pods/n/token-cleaner"))["content"], StringComparison.Ordinal);
    }

    private static byte[] Value(string form, string secret)
    {
        var data = Convert.ToBase64String(Encoding.UTF8.GetBytes(secret));
        var json = $$$"""{"apiVersion":"v1","kind":"Secret","metadata":{"name":"db","namespace":"shop","annotations":{"example.org/original":"{{{secret}}}"}},"data":{"password":"{{{data}}}"},"type":"Opaque"}""";
        var stored = RunningConsole.Stored(json);
        return form switch
        {
            "object" => stored,
            "cut" => stored[..^12],
            "renamed" => Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(stored).Replace("Secret", "Sekret", StringComparison.Ordinal)),
            "json" => Encoding.UTF8.GetBytes(json),
            "fields" => Encoding.UTF8.GetBytes($$"""{"value":"{{secret}}"}"""),
            "manifest" => Encoding.UTF8.GetBytes($$"""{"apiVersion":"v1","kind":"Config","token":"{{secret}}"}"""),
            _ => Encoding.UTF8.GetBytes(secret),
        };
    }
}
