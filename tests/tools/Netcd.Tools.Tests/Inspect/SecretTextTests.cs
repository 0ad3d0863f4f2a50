using System.Text;
using System.Text.Json.Nodes;
using Netcd.Inspect.Values;

namespace Netcd.Inspect.Tests;

/// <summary>In each text, what is hidden stands between « and ».</summary>
public sealed class SecretTextTests
{
    [Theory]
    [InlineData("HOST=db\nPASS=«x»\nAPI_KEY_PROD=«x»\nGITHUB_TOKEN_2=«x»\nTOKEN_FILE=/a\nSECRET_NAME=db\n")]
    [InlineData("[db]\nuser = a\npass = «x»\npassword = \"«x»\"\nport = 1")]
    [InlineData("DB_PASSWORD=\"«a\nx»\"\nHOST=db")]
    [InlineData("<db><password>«x»</password></db>")]
    [InlineData("services:\n  db:\n    secrets:«\n      - db»\n    image: a\n  web: b")]
    [InlineData("app:\n  existingSecret:\n  user: a\ntokens:«\n- x\n- y»\nport: 1")]
    [InlineData("- password: | # why«\n    x\n\n    y»\n  user: a\n- token: !vault |2«\n    x»\n- open")]
    [InlineData("tokens: «[\n  \"x\"\n]»\nport: 1")]
    [InlineData("env:\n- name: DB_PASSWORD # the db\n  value: «x»\n- name: A\n  value: b")]
    [InlineData("args:\n- --password\n- >-«\n  x»\n- --token\n- «x»\n- --ask-password\n- --verbose")]
    [InlineData("command: [redis-server, --requirepass, «x», --port, 1]")]
    [InlineData("run --basic-auth -token «x» --password \\\n  \"«a\\\"x»\" --open")]
    [InlineData("requirepass «x»\nENV DB_PASSWORD «x»\nport 1")]
    [InlineData("listener failed: open /etc/pki/master.key: no such file or directory")]
    [InlineData("invalid value \"yes\" for ETCD_CLIENT_CERT_AUTH: not a boolean; --auth-token is invalid")]
    [InlineData("DB_PASSWORD=«!Winter2026»\npassword = «#abc»\ntoken: «!abc»\nopen")]
    [InlineData("echo \"Enter password: «\"»\nDB_PASSWORD=\"«x»\"")]
    [InlineData("PROXY_PASS=«x»\nproxy_pwd=«x»\nTLS_CERT_KEY=«x»\n/prod/db/password: «x»\nApp\\ApiKey=«x»")]
    [InlineData("proxy_pass: http://a\nbypass: b")]
    public void Only_the_secret_is_hidden_also_in_the_copy_of_kubectl_apply(string marked)
    {
        var text = marked.Replace("«", "").Replace("»", "");
        var shown = string.Concat(marked.Split('«', '»').Select((part, index) => index % 2 == 1 ? "***" : part));
        Assert.Equal(shown, SecretValues.HideIn(text));

        var copy = new JsonObject { ["apiVersion"] = "v1", ["data"] = text };
        var value = ValueContent.Read(Encoding.UTF8.GetBytes(new JsonObject { ["applied"] = copy.ToJsonString() + "\n" }.ToJsonString()));
        Assert.Equal(shown, $"{JsonNode.Parse($"{SecretValues.Mask("/a"u8, value, value)!.Value.After.Fields!["applied"]}")!["data"]}");
    }

    // Each would run into the time limit of the patterns, or take hours, if a step looked at the whole text.
    [Theory]
    [InlineData("password")]
    [InlineData("--token ")]
    [InlineData("token #")]
    [InlineData("token=[\n")]
    [InlineData("/token: ")]
    [InlineData("token:\n\n")]
    [InlineData("password:\n\r")]
    [InlineData("://a:b")]
    public void A_long_repetitive_text_is_masked_to_its_end(string piece) => Assert.EndsWith(
        "***", SecretValues.HideIn($"{string.Concat(Enumerable.Repeat(piece, 100_000))} open\ntoken=x"), StringComparison.Ordinal);
}
