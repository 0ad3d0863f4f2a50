using System.Text;

namespace Netcd.WebConsole.Tests;

public sealed class ExcerptTests
{
    [Fact]
    public async Task A_hit_in_a_value_has_a_short_excerpt_without_secrets()
    {
        static byte[] Text(string text) => Encoding.UTF8.GetBytes(text);
        static string Euros(int count) => new('€', count);
        (byte[] Value, string Search, string? Excerpt)[] cases =
        [
            (Text("one\nNeedle\ttwo"),                           "needle",        "one [Needle] two"),
            (Text($"{Euros(99)}-needle{Euros(99)}"),             "needle",        $"…{Euros(10)}-[needle]{Euros(13)}…"),
            (Text(new string('n', 900)),                         new('n', 800),   $"[{new string('n', 60)}]{new string('n', 40)}…"),
            ([0xff, 0, .. "needle"u8, 0x1b],                     "needle",        @"\xff\x00[needle]\x1b"),
            (Text("""{"a":{"b":"é needle"}}"""),                 "needle",        "b: é [needle]"),
            (Text("""{"needle":7}"""),                           "needle",        "[needle]: 7"),
            (Text("""{"a":"b"}"""),                              "\"a\": \"b\"",  "[a: b]"),
            (Text("password=hunter2\nneedle\ntoken: hunter2"),   "needle",        "password=*** [needle] token: ***"),
            (Text("password=needle2\nneedle"),                   "needle",        "password=*** [needle]"),
            (Text("""{"url":"db://ada:hunter2@needle/x"}"""),    "needle",        "url: db://ada:***@[needle]/x"),
            (Text("""{"password":"hunter2"}"""),                 "passw",         "[passw]ord: ***"),
            (Text("anything"),                                   "/case/",        null),
            (RunningConsole.Stored("{apiVersion: v1, kind: Pod, spec: {nodeName: needle-1}}"), "needle", "nodeName: [needle]-1"),
        ];
        await using var console = await RunningConsole.StartAsync();
        foreach (var (value, search, excerpt) in cases)
        {
            await console.Client.Kv.PutAsync("/case/a", value);
            var answer = await console.AskAsync($"search?values=1&text={Uri.EscapeDataString(search)}");
            Assert.Equal("/case/a", (string?)Assert.Single(answer["keys"]!.AsArray()));
            Assert.Equal(excerpt, Assert.Single(answer["excerpts"]!.AsArray()) is { } parts ? $"{parts[0]}[{parts[1]}]{parts[2]}" : null);
        }
    }
}
