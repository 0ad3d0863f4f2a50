using System.Net;
using System.Text.Json.Nodes;

namespace Netcd.WebConsole.Tests;

public sealed class DownloadTests
{
    [Theory]
    [InlineData("yaml")]
    [InlineData("json")]
    public async Task A_document_is_the_shown_text_and_hides_the_same_secrets(string format)
    {
        await using var console = await RunningConsole.StartAsync();
        await console.Client.Kv.PutAsync("/a", """{"user":"ada","password":"hunter2"}""");
        foreach (var reveal in new[] { 0, 1 })
        {
            var shown = await console.AskAsync($"value?key=/a&format={format}&reveal={reveal}");
            var whole = (string)(await console.AskAsync($"document?key=/a&format={format}&reveal={reveal}&shown=2"))["content"]!;
            Assert.Equal((false, (string?)shown["content"]), ((bool)shown["isCut"]!, whole));
            Assert.Equal(reveal == 1, whole.Contains("hunter2", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("key=/a&format=json&shown=1",       HttpStatusCode.Conflict)]
    [InlineData("key=/missing&format=json&shown=2", HttpStatusCode.Conflict)]
    [InlineData("key=/a&format=hex&shown=2",        HttpStatusCode.BadRequest)]
    [InlineData("key=/token&format=json&shown=3",   HttpStatusCode.BadRequest)]
    public async Task A_changed_key_another_format_or_a_hidden_value_is_refused(string query, HttpStatusCode expected)
    {
        await using var console = await RunningConsole.StartAsync();
        await console.Client.Kv.PutAsync("/a", """{"a":1}""");
        await console.Client.Kv.PutAsync("/token", """{"a":1}""");
        var (status, body) = await console.SendAsync($"document?{query}");
        Assert.Equal(expected, status);
        Assert.NotNull(JsonNode.Parse(body)!["error"]);
    }
}
