using System.IO.Compression;
using System.Text;
using Netcd.Commands.Tests.Objects;

namespace Netcd.Commands.Tests.Recovery;

public sealed class HelmCommandTests
{
    [Theory]
    [InlineData("Secret")]
    [InlineData("ConfigMap")]
    public async Task Revisions_are_listed_in_order_and_the_latest_is_shown(string kind)
    {
        var store = RegistryStore.Of(Record(kind, 9, Release(9)), Record(kind, 10, Release(10)));
        var list = (await store.RunAsync("helm")).Output;
        Assert.Matches(@"default +web +9 +today +deployed +shop-1.0\ndefault +web +10 ", list);
        Assert.DoesNotContain("pw", list, StringComparison.Ordinal);
        Assert.Equal(new CommandResult(0, "password: pw10\n", ""), await store.RunAsync("helm", "web", "--show=values"));
        Assert.Equal(
            "kind: Pod9\n", (await store.RunAsync("helm", "web", "--show=manifest", "--release-revision=9")).Output);
        Assert.Contains(
            "\"password\":\"pw9\"", (await store.RunAsync("audit-secrets", "--show-values")).Output,
            StringComparison.Ordinal);
        Assert.Equal("Error: release \"db\" not found\n", (await store.RunAsync("helm", "db")).Error);
    }

    [Theory]
    [InlineData("{")]
    [InlineData("[]")]
    [InlineData("""{"manifest":"\ud800"}""")]
    public async Task A_damaged_record_is_an_error(string json)
    {
        var result = await RegistryStore.Of(Record("Secret", 1, json)).RunAsync("helm", "web", "--show=all");
        Assert.Equal((1, ""), (result.Code, result.Output));
        Assert.Contains("Helm's record in it is damaged", result.Error, StringComparison.Ordinal);
    }

    private static string Release(int revision) => $$$"""
        {"info":{"status":"deployed","last_deployed":"today"},"chart":{"metadata":{"name":"shop","version":"1.0"}},
        "config":{"password":"pw{{{revision}}}"},"manifest":"kind: Pod{{{revision}}}"}
        """;

    private static string Record(string kind, int revision, string json)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
        {
            gzip.Write(Encoding.UTF8.GetBytes(json));
        }

        var text = Convert.ToBase64String(packed.ToArray());
        return $$"""
            apiVersion: v1
            kind: {{kind}}
            metadata: {name: sh.helm.release.v1.web.v{{revision}}, labels: {owner: helm} }
            data: {release: "{{(kind == "Secret" ? Convert.ToBase64String(Encoding.UTF8.GetBytes(text)) : text)}}"}
            """;
    }
}
