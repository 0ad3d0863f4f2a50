using System.Text;
using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.Commands.Objects;
using Netcd.Kubernetes;

namespace Netcd.Commands.Tests.Objects;

/// <summary>The filters <c>decode</c> and <c>encode</c>.</summary>
public sealed class FilterCommandTests
{
    private const string Yaml = """
        apiVersion: v1
        data:
          color: green
        kind: ConfigMap
        metadata:
          name: settings
          namespace: default

        """;

    [Theory]
    [InlineData("protobuf", "k8s\0", "ConfigMap")]
    [InlineData("json", "{", "ConfigMap")]
    [InlineData("", "k8s\0", "ConfigMap")]
    [InlineData("", "{", "Boat")]
    public async Task Decoding_returns_the_encoded_object(string encoding, string start, string kind)
    {
        var yaml = Yaml.Replace("ConfigMap", kind, StringComparison.Ordinal)
            .Replace("v1", kind == "Boat" ? "example.com/v1" : "v1", StringComparison.Ordinal);
        var (_, value, _) = await FilterAsync(Encoding.UTF8.GetBytes(yaml), "encode", $"--encoding={encoding}");
        Assert.StartsWith(start, Encoding.Latin1.GetString(value), StringComparison.Ordinal);

        Assert.Equal(yaml, Text(await FilterAsync(value, "decode")));

        // etcdctl get --print-value-only adds a newline.
        Assert.Equal(yaml, Text(await FilterAsync([.. value, (byte)'\n'], "decode")));
    }

    [Theory]
    [InlineData("a.io/v1", "\n\u0003\n\u0001a\u0012\u0002\b\u0005", "yaml")]
    [InlineData("a.io/v1", "\n\u0003\n\u0001a\u0012\u0002\b\u0005", "json")]
    [InlineData("a.io/v1", "\n\u0003\n\u0001a", "yaml")]
    public async Task An_unknown_kind_stays_protobuf(string apiVersion, string content, string format)
    {
        var value = Encoding.Latin1.GetBytes(
            $"k8s\0\n\f\n\u0007{apiVersion}\u0012\u0001W\u0012{(char)content.Length}{content}\u001a\0\"\0");
        var text = (await FilterAsync(value, "decode", "-o", format)).Output;
        var again = ObjectReader.Read((await FilterAsync(text, "encode")).Output, KindTable.BuiltIn)!;
        Assert.Equal(ValueEncoding.Protobuf, again.Encoding);
        Assert.True(JsonNode.DeepEquals(ObjectReader.Read(value, KindTable.BuiltIn)!.Content, again.Content));
    }

    [Fact]
    public async Task An_object_of_an_old_release_keeps_its_bytes()
    {
        var value = ObjectWriter.Write((JsonObject)YamlText.Read(Yaml)!, ValueEncoding.Protobuf, KindTable.BuiltIn, 20);
        var yaml = Text(await FilterAsync(value, "decode"));
        Assert.StartsWith("# stored by Kubernetes 1.24 or older\napiVersion", yaml, StringComparison.Ordinal);
        Assert.Equal(value, (await FilterAsync(Encoding.UTF8.GetBytes(yaml), "encode")).Output);
    }

    [Fact]
    public async Task Encode_reads_utf16_and_refuses_other_encodings()
    {
        var yaml = Yaml.Replace("green", "gr\u00fcn", StringComparison.Ordinal);
        var value = (await FilterAsync([0xff, 0xfe, .. Encoding.Unicode.GetBytes(yaml)], "encode")).Output;
        Assert.Equal(yaml, Text(await FilterAsync(value, "decode")));
        Assert.Equal(3, (await FilterAsync(Encoding.Latin1.GetBytes(yaml), "encode")).Code);
    }

    [Fact]
    public async Task Decode_can_print_json()
    {
        var value = ObjectWriter.Write((JsonObject)YamlText.Read(Yaml)!, ValueEncoding.Protobuf, KindTable.BuiltIn);
        Assert.StartsWith(
            "{\n    \"apiVersion\": \"v1\",\n    \"data\": {\n        \"color\": \"green\"\n    },\n",
            Text(await FilterAsync(value, "decode", "-o=json")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("decode", "plain text", "these 10 bytes are not a value that an API server stored")]
    [InlineData("decode", "k8s:enc:kms:v2:vault:xx", "the API server encrypted this value: kms, key vault")]
    [InlineData("encode", "{apiVersion: a/v1, kind: A, metadata: {labels: {v: 1.10}}}", "metadata.labels.v: must be text; put it in quotes")]
    [InlineData("encode", "{apiVersion: a/v1, kind: A, metadata: {name: 7}}", "metadata.name: must be text; put it in quotes")]
    [InlineData("encode", "- a", "standard input does not contain an object")]
    [InlineData("encode", "", "standard input does not contain an object")]
    [InlineData("encode", "{apiVersion: v1, kind: pod}", "there is no kind pod in v1: use Pod in v1")]
    [InlineData("encode", "{apiVersion: v1, kind: List, items: []}", "a list is not stored as one value: encode each of its items")]
    public async Task Wrong_input_is_refused(string command, string input, string error)
    {
        var (code, output, text) = await FilterAsync(Encoding.UTF8.GetBytes(input), command);
        Assert.Equal((3, 0, $"Error: {error}\n"), (code, output.Length, text));
    }

    [Fact]
    public async Task Error_names_the_invalid_field()
    {
        var (code, _, error) = await FilterAsync(
            "{apiVersion: v1, kind: Pod, spec: {containers: 5}}"u8.ToArray(), "encode");
        Assert.Equal(3, code);
        Assert.Contains("spec.containers", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Separator_may_follow_the_object() =>
        Assert.StartsWith("k8s", Text(await FilterAsync(Encoding.UTF8.GetBytes(Yaml + "---\n"), "encode")), StringComparison.Ordinal);

    [Fact]
    public async Task Unknown_kind_causes_a_warning() =>
        Assert.StartsWith("warning:", (await FilterAsync("{apiVersion: v2, kind: Pod}"u8.ToArray(), "encode")).Error, StringComparison.Ordinal);

    [Fact]
    public async Task Decoding_a_damaged_object_shows_what_is_left_and_fails()
    {
        var (code, output, error) = await FilterAsync(
            """{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a","labels":{"b":1}}}"""u8.ToArray(), "decode");
        Assert.Equal(3, code);
        Assert.Contains("kind: Secret", Encoding.UTF8.GetString(output), StringComparison.Ordinal);
        Assert.StartsWith("Error: the API server cannot decode this value", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("secrets", "", false, 0)]
    [InlineData("secrets", "", true, 0)]
    [InlineData("configmaps", "", false, 3)]
    [InlineData("configmaps", "/registry/configmaps/default/db", true, 0)]
    public async Task Decoding_decrypts_a_value(string resource, string key, bool hasNewline, int code)
    {
        using var values = new Recovery.EncryptedValues();
        var result = await FilterAsync(
            [.. Recovery.EncryptedValues.Of(resource), .. hasNewline ? "\n"u8 : []], "decode", values.Flag(),
            $"--etcd-key={key}");
        Assert.Equal(code, result.Code);
        Assert.Contains(
            code == 0 ? "password: " : "--etcd-key", Encoding.UTF8.GetString(result.Output) + result.Error,
            StringComparison.Ordinal);
    }

    private static string Text((int Code, byte[] Output, string Error) result)
    {
        Assert.Equal((0, ""), (result.Code, result.Error));
        return Encoding.UTF8.GetString(result.Output);
    }

    private static async Task<(int Code, byte[] Output, string Error)> FilterAsync(
        byte[] input, params string[] arguments)
    {
        using var source = new MemoryStream(input);
        using var output = new MemoryStream();
        using var error = new MemoryStream();
        using var console = new ProgramConsole(
            source, output, error, new Dictionary<string, string>(StringComparer.Ordinal));
        var root = new Command("tool", "A tool.").Add(KubernetesCommands.Create(
            _ => throw new InvalidOperationException("a filter opens no store")));
        var code = await new CommandLineProgram(root, new ProgramVersion("1", "1"), console)
            .RunAsync(["k8s", .. arguments]);
        return (code, output.ToArray(), Encoding.UTF8.GetString(error.ToArray()));
    }
}
