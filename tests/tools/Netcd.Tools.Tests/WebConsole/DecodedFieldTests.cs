using System.Text;

namespace Netcd.WebConsole.Tests;

/// <summary>Search and masking see a value as the page shows it.</summary>
public sealed class DecodedFieldTests
{
    private const string Key = "/app/one";

    [Theory]
    [InlineData("""{"uri":"\/shop\/orders"}""", "/shop/orders")]
    [InlineData("""{"city":"M\u00fcnchen"}""", "MÜNCHEN")]
    [InlineData("""{"a\u002fb":[1]}""", "a/b")]
    [InlineData("""{"port":8080}""", "port: 8080")]
    [InlineData("""{"host":"db"}""", "\"host\": \"db\"")]
    [InlineData("{apiVersion: v1, kind: Service, spec: {ports: [{nodePort: 30601}]}}", "30601")]
    public async Task What_is_shown_is_found(string value, string text)
    {
        await using var console = await RunningConsole.StartAsync();
        await console.Client.Kv.PutAsync(Key, Bytes(value));
        await console.Client.Kv.PutAsync("/app/other", """{"uri":"\/"}""");
        Assert.Equal([Key], await SearchAsync(console, text));
    }

    [Theory]
    [InlineData("""{"host":"open","password":"XYZ"}""")]
    [InlineData("""{"host":"open","db":{"Pass\u0077ordHash":"XYZ"}}""")]
    [InlineData("""{"host":"open","credentials":{"user":"u","pass":["XYZ"]}}""")]
    [InlineData("""{"host":"open","url":"postgres:\/\/admin:XYZ@db\/x"}""")]
    [InlineData("""{"host":"open","key":"-----BEGIN RSA PRIVATE KEY-----\nXYZ\n-----END RSA PRIVATE KEY-----"}""")]
    [InlineData("""{"host":"open","inner":"{\"api_key\":\"XYZ\"}"}""")]
    [InlineData(""" [{"host":"open","token":"a\"XYZ"}]""")]
    [InlineData("open\n-----BEGIN PRIVATE KEY-----\nab-c\nXYZ\n-----END PRIVATE KEY-----\n")]
    [InlineData("open\n-----BEGIN EC PRIVATE KEY-----\nXYZ")]
    [InlineData("""[{"host":"open","dsn":"postgres:\/\/u:XYZ@h"}]""")]
    [InlineData(" {\"host\": \"open\", \"credentials\": {\n\"pass\": \"XYZ\"}}")]
    [InlineData("""{"host":"open","tokens":["XYZ"]}""")]
    [InlineData("postgres://u:a@b/XYZ@open/db")]
    [InlineData("credentials:\n  pw: a\n\n  more: XYZ\nhost: open\n")]
    [InlineData("password: 'a''XYZ'\nhost: open")]
    [InlineData("password = \"\"\"\nXYZ\n\"\"\"\nhost = open")]
    [InlineData("password=null-XYZ\nhost=open")]
    [InlineData("<open><password>XYZ</password></open>")]
    [InlineData("""[{"Name":"DB_PASSWORD","Value":"XYZ"},{"key":"open_token","value":"XYZ"}]""")]
    [InlineData("host: open\npullSecret: '{\"auth\":\"XYZ\"}'")]
    [InlineData("postgres://app:2024#XYZ@open")]
    [InlineData("jdbc:sqlserver://open:1433;user=sa;password=P@XYZ")]
    [InlineData("host: open\nclient-key-data: XYZ\n")]
    [InlineData("host: open\nsecret: |\n  first\n  XYZ\n")]
    [InlineData("HOST=open\nDB_PASSWORD='x XYZ'\n")]
    [InlineData("{apiVersion: v1, kind: Pod, metadata: {name: open}, spec: {containers: [{env: [{name: DB_PASSWORD, value: XYZ}]}]}}")]
    [InlineData("""{apiVersion: v1, kind: Pod, metadata: {name: open, annotations: {a: '{"env":[{"name":"API_TOKEN","value":"XYZ"}]}'}}}""")]
    [InlineData("{apiVersion: v1, kind: Pod, metadata: {name: open}, spec: {containers: [{args: [--db-password, XYZ, --verbose]}]}}")]
    [InlineData("{apiVersion: v1, kind: Pod, metadata: {name: open}, spec: {containers: [{args: [--db-password=XYZ]}]}}")]
    [InlineData("{apiVersion: v1, kind: Pod, metadata: {name: open}, spec: {containers: [{command: [sh, -c, 'redis-server --requirepass XYZ']}]}}")]
    [InlineData("""{apiVersion: v1, kind: Pod, metadata: {name: open, annotations: {a: '{"args":["--api-key","a''b\"XYZ","-v"]}'}}}""")]
    [InlineData("host: open\nargs:\n  - --token\n  - XYZ\n")]
    [InlineData("run --open --password \\\n  'a XYZ'\n")]
    [InlineData("{apiVersion: v1, kind: Pod, metadata: {name: open}, spec: {containers: [{env: [{name: DB_PASS, value: XYZ}, {name: MYSQL_PWD, value: XYZ}, {name: PGPASS, value: XYZ}]}]}}")]
    [InlineData("{apiVersion: v1, kind: Pod, metadata: {name: open}, spec: {containers: [{env: [{name: STRIPE_KEY, value: XYZ}, {name: SECRET_KEY_BASE, value: XYZ}, {name: REDIS_AUTH, value: XYZ}]}]}}")]
    [InlineData("""{"host":"open","dbPass":"XYZ","encryptionKey":"XYZ","Authorization":"Bearer XYZ","sentry_dsn":"https://XYZ@example.com/1"}""")]
    [InlineData("{apiVersion: v1, kind: Pod, metadata: {name: open}, spec: {containers: [{command: [redis-server, --requirepass], args: [XYZ]}]}}")]
    [InlineData("""{"host":"open","auths":{"r":{"auth":"XYZ"}}}""")]
    [InlineData("""{"host":"open","inner":"{\"apiVersion\":\"v1\",\"credentials\":{\"admin\":\"XYZ\"},\"a\":{\"id\":\"db_password\",\"value\":\"XYZ\"}}"}""")]
    [InlineData("Server=open;Pwd=XYZ")]
    public async Task A_secret_part_is_hidden_and_the_rest_is_shown_and_found(string value)
    {
        await using var console = await RunningConsole.StartAsync();
        await console.Client.Kv.PutAsync(Key, Bytes(value.Replace("XYZ", "hunter2-old", StringComparison.Ordinal)));
        await console.Client.Kv.PutAsync(Key, Bytes(value.Replace("XYZ", "hunter2-new", StringComparison.Ordinal)));
        foreach (var path in new[] { "value?", "value?format=json&", "value?format=text&", "value?format=hex&", "history?", "sides?a=2&b=3&", "sides?a=1&b=3&", "draft?", "revert-plan?" })
        {
            var answer = await console.AskAsync($"{path}key={Key}");
            Assert.True((bool)answer["isSecret"]!, path);
            Assert.NotEqual("hex", (string?)answer["format"]);
            Assert.DoesNotContain("hunter2", answer.ToJsonString(), StringComparison.Ordinal);
        }

        Assert.Contains("open", (string?)(await console.AskAsync($"value?key={Key}"))["content"], StringComparison.Ordinal);
        Assert.Contains("(after)", (await console.AskAsync($"history?key={Key}")).ToJsonString(), StringComparison.Ordinal);
        Assert.Contains("hunter2-new", (string?)(await console.AskAsync($"value?key={Key}&reveal=1"))["content"], StringComparison.Ordinal);
        Assert.Equal([Key], await SearchAsync(console, "open"));
        Assert.Empty(await SearchAsync(console, "hunter2"));
    }

    [Theory]
    [InlineData("""{"password":"","token":null,"useToken":true,"secretName":"db","url":"http://db:80/a@b"}""")]
    [InlineData("-----BEGIN CERTIFICATE-----\nabc\n-----END CERTIFICATE-----\n")]
    [InlineData("{apiVersion: v1, kind: Pod, spec: {automountServiceAccountToken: true, volumes: [{name: token, secret: {secretName: db}}]}}")]
    [InlineData("""{"bypass":"cache","compass":"north","sort_key":"name","auth":{"mode":"none"},"note":"reset your password today"}""")]
    [InlineData("{apiVersion: v1, kind: Pod, spec: {containers: [{args: [--ask-password, --verbose, --client-cert-auth=true], env: [{name: ENABLE_AUTH, value: 'true'}]}]}}")]
    public async Task What_only_names_a_secret_is_shown(string value)
    {
        await using var console = await RunningConsole.StartAsync();
        await console.Client.Kv.PutAsync(Key, Bytes(value));
        Assert.False((bool)(await console.AskAsync($"value?key={Key}"))["isSecret"]!);
    }

    [Fact]
    public async Task A_binary_value_with_a_private_key_is_hidden_as_a_whole()
    {
        await using var console = await RunningConsole.StartAsync();
        await console.Client.Kv.PutAsync(Key, "\0\u0001-----BEGIN PRIVATE KEY-----\nhunter2");
        var answer = await console.AskAsync($"value?key={Key}&format=hex");
        Assert.Equal((true, ""), ((bool)answer["isSecret"]!, (string?)answer["content"]));
    }

    private static byte[] Bytes(string value) =>
        value.StartsWith("{apiVersion", StringComparison.Ordinal) ? RunningConsole.Stored(value) : Encoding.UTF8.GetBytes(value);

    private static async Task<string[]> SearchAsync(RunningConsole console, string text) =>
        [.. (await console.AskAsync($"search?values=1&text={Uri.EscapeDataString(text)}"))["keys"]!.AsArray().Select(key => $"{key}")];
}
