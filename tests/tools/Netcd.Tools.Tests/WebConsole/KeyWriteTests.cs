using System.Net;
using System.Text.Json.Nodes;
using Netcd.Client;
using Netcd.TestKit;

namespace Netcd.WebConsole.Tests;

public sealed class KeyWriteTests
{
    private const string Map = "/registry/configmaps/shop/x";

    [Theory]
    [InlineData("one", "two\n", "two\n")]
    [InlineData("a\r\nb\r\n", "a\nc\n", "a\r\nc\r\n")]
    [InlineData("""{"a":"\/"}""", """{ "a": "\/é" }""", """{ "a": "\/é" }""")]
    public async Task An_edit_stores_the_text_and_keeps_line_ends_and_the_lease(string before, string typed, string after)
    {
        await using var console = await RunningConsole.StartAsync(allowsWrites: true);
        var lease = (await console.Client.Leases.GrantAsync(3600)).ID;
        await console.Client.Kv.PutAsync("k", before, new PutOptions { Lease = lease });
        Assert.Equal(before.ReplaceLineEndings("\n"), (string?)(await console.AskAsync("draft?key=k"))["content"]);
        await EditAsync(console, "key=k&seen=2", typed);
        var stored = (await console.Client.Kv.GetAsync("k")).Kvs[0];
        Assert.Equal((after, lease), (stored.Value.ToStringUtf8(), stored.Lease));
    }

    [Fact]
    public async Task A_write_needs_its_own_difference_and_the_key_that_was_seen()
    {
        await using var console = await RunningConsole.StartAsync(allowsWrites: true);
        await console.Client.Kv.PutAsync("k", "one");
        var edit = $"edit?key=k&seen=2&plan={(await console.AskAsync("edit-plan?key=k&seen=2", HttpMethod.Post, "two"))["plan"]}";
        Assert.Equal(HttpStatusCode.BadRequest, (await console.SendAsync(edit, HttpMethod.Post, "three")).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await console.SendAsync($"{edit}&delete=1", HttpMethod.Post, "two")).Status);
        Assert.Equal(HttpStatusCode.Conflict, (await console.SendAsync("edit-plan?key=k", HttpMethod.Post, "new")).Status);
        await console.Client.Kv.DeleteAsync("k");
        Assert.Equal(HttpStatusCode.Conflict, (await console.SendAsync(edit, HttpMethod.Post, "two")).Status);
        await console.Client.Kv.PutAsync("k", "one");
        Assert.Equal(HttpStatusCode.Conflict, (await console.SendAsync(edit, HttpMethod.Post, "two")).Status);
        Assert.Equal(4, (await console.Client.Kv.GetAsync("k")).Header.Revision);
    }

    [Fact]
    public async Task Of_many_writes_that_have_seen_one_value_exactly_one_succeeds()
    {
        await using var console = await RunningConsole.StartAsync(allowsWrites: true);
        await console.Client.Kv.PutAsync("k", "start");
        var plans = await Task.WhenAll(Enumerable.Range(0, 10).Select(number => console.AskAsync("edit-plan?key=k&seen=2", HttpMethod.Post, $"{number}")));
        var results = await Task.WhenAll(plans.Select((plan, number) => console.SendAsync($"edit?key=k&seen=2&plan={plan["plan"]}", HttpMethod.Post, $"{number}")));
        Assert.Equal((1, 9), (results.Count(one => one.Status == HttpStatusCode.OK), results.Count(one => one.Status == HttpStatusCode.Conflict)));
    }

    [Fact]
    public async Task An_object_is_edited_as_YAML_and_stays_readable_for_the_API_server()
    {
        await using var console = await RunningConsole.StartAsync(allowsWrites: true);
        await console.Client.Kv.PutAsync(Map, RunningConsole.Stored("{apiVersion: v1, kind: ConfigMap, metadata: {name: x, namespace: shop}, data: {a: old}}"));
        await console.Client.Kv.PutAsync("/registry/namespaces/shop", RunningConsole.Stored("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"));
        var text = (string)(await console.AskAsync($"draft?key={Map}"))["content"]!;
        Assert.Contains("cannot be changed", (await console.SendAsync($"edit-plan?key={Map}&seen=2", HttpMethod.Post, text.Replace("name: x", "name: z"))).Body, StringComparison.Ordinal);
        Assert.Contains("with kubectl", (await console.SendAsync($"edit-plan?key={Map}2", HttpMethod.Post, text)).Body, StringComparison.Ordinal);
        await EditAsync(console, $"key={Map}&seen=2", text.Replace("a: old", "a: new"));
        var value = await console.AskAsync($"value?key={Map}");
        Assert.Contains("a: new", (string?)value["content"], StringComparison.Ordinal);
        Assert.StartsWith("k8s\0", (await console.Client.Kv.GetAsync(Map)).Kvs[0].Value.ToStringUtf8(), StringComparison.Ordinal);
        await console.Client.Kv.PutAsync(Map, "garbage");
        Assert.Contains("revert it, or delete it", (await console.SendAsync($"edit-plan?key={Map}&seen=5", HttpMethod.Post, "{}")).Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a\r\nb\n", "mixed line ends")]
    [InlineData("\0", "the value is not text")]
    public async Task A_value_that_a_browser_would_change_can_only_be_deleted(string value, string problem)
    {
        await using var console = await RunningConsole.StartAsync(allowsWrites: true);
        await console.Client.Kv.PutAsync("k", value);
        Assert.Contains(problem, (await console.SendAsync("draft?key=k")).Body, StringComparison.Ordinal);
        await EditAsync(console, "key=k&seen=2&delete=1", "");
        Assert.Empty((await console.Client.Kv.GetAsync("k")).Kvs);
    }

    [Fact]
    public async Task A_revert_of_many_keys_takes_the_rows_of_one_dry_run_at_a_time()
    {
        await using var console = await RunningConsole.StartAsync(allowsWrites: true);
        foreach (var (prefix, value) in new[] { ("/b/", "good"), ("/b/", "bad"), ("/a/", "new") })
        {
            await Task.WhenAll(Enumerable.Range(0, 550).Select(number => console.Client.Kv.PutAsync($"{prefix}{number}", value)));
        }

        foreach (var expected in new[] { 300, 250 })
        {
            var plan = await console.AskAsync("revert-plan?prefix=/&rev=551");
            var keys = plan["rows"]!.AsArray().Where(row => $"{row!["action"]}" == "revert").Select(row => $"{row!["id"]}");
            var result = await console.AskAsync($"revert?prefix=/&rev=551&shown={plan["shown"]}", HttpMethod.Post, string.Join('\n', keys));
            Assert.Equal((true, expected), ((bool)plan["hasMore"]!, (int)result["written"]!));
        }

        var values = (await console.Client.Kv.GetAsync("/", new() { IsPrefix = true })).Kvs.CountBy(pair => pair.Value.ToStringUtf8());
        Assert.Equal([new("new", 550), new("good", 550)], values);
    }

    [Fact]
    public async Task A_write_that_ends_early_says_how_far_it_came()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory.File("limits"), "/a/ 2");
        await using var console = await RunningConsole.StartAsync(allowsWrites: true, memberFlags: [$"--key-limits={directory.File("limits")}"]);
        foreach (var name in "xyz")
        {
            await console.Client.Kv.PutAsync($"/a/{name}", "v");
            await console.Client.Kv.DeleteAsync($"/a/{name}");
        }

        var result = await console.SendAsync($"restore?prefix=/a/&plan={(await console.AskAsync("restore-plan?prefix=/a/"))["plan"]}", HttpMethod.Post);
        Assert.Matches("too many keys.* 2 of 3 keys were written.*revert these keys to revision 7", result.Body);
    }

    [Fact]
    public async Task A_selection_that_changes_how_an_object_comes_back_writes_nothing()
    {
        await using var console = await RunningConsole.StartAsync(allowsWrites: true);
        await console.Client.Kv.PutAsync($"{Map}1", RunningConsole.Stored("{apiVersion: v1, kind: ConfigMap, metadata: {name: x1, namespace: shop, uid: owner}}"));
        await console.Client.Kv.PutAsync($"{Map}2", RunningConsole.Stored(
            "{apiVersion: v1, kind: ConfigMap, metadata: {name: x2, namespace: shop, uid: child, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: x1, uid: owner}]}}"));
        await console.Client.Kv.DeleteAsync(Map, new() { IsPrefix = true });
        var rows = (await console.AskAsync($"revert-plan?prefix={Map}&rev=3"))["rows"]!.AsArray().Select(row => $"{row!["id"]}").ToList();
        var write = $"revert?prefix={Map}&rev=3&shown=4";
        Assert.Equal(HttpStatusCode.Conflict, (await console.SendAsync(write, HttpMethod.Post, rows[1])).Status);
        Assert.Equal(2, (int)(await console.AskAsync(write, HttpMethod.Post, string.Join('\n', rows)))["written"]!);
    }

    [Theory]
    [InlineData("LONG-before", "LONG-after", "-before")]
    [InlineData("""{"a":"LONG-before"}""", """{"a":"LONG-after"}""", "-before")]
    [InlineData("""{"a":{"token":"x"},"b":{"token":"y"},"n":1}""", """{"a":{"token":"y"},"b":{"token":"x"},"n":2}""", "(before)")]
    [InlineData("""{"l":[{"name":"a"},{"name":"b"}],"n":1}""", """{"l":[{"name":"b"},{"name":"a"}],"n":2}""", "l: in another order")]
    public async Task The_difference_before_a_write_has_every_change(string before, string after, string shown)
    {
        await using var console = await RunningConsole.StartAsync(allowsWrites: true);
        (before, after) = (before.Replace("LONG", new string('x', 5000)), after.Replace("LONG", new string('x', 5000)));
        await console.Client.Kv.PutAsync("k", before);
        await console.Client.Kv.PutAsync("k", after);
        Assert.Contains(shown, (await console.AskAsync("revert-plan?key=k")).ToJsonString(), StringComparison.Ordinal);
        Assert.Contains(shown.StartsWith('l') ? "name: a" : shown, (await console.AskAsync("edit-plan?key=k&seen=3", HttpMethod.Post, before)).ToJsonString(), StringComparison.Ordinal);
    }

    private static async Task<JsonNode> EditAsync(RunningConsole console, string query, string text) => await console.AskAsync(
        $"edit?{query}&plan={(await console.AskAsync($"edit-plan?{query}", HttpMethod.Post, text))["plan"]}", HttpMethod.Post, text);
}
