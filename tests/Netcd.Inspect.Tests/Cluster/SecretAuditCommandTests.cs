namespace Netcd.Inspect.Tests.Cluster;

public sealed class SecretAuditCommandTests
{
    private static FakeStore Store() => RegistryStore.Of(
        "{apiVersion: v1, kind: Secret, metadata: {name: db, namespace: default}, type: Opaque, data: {password: c3dvcmRmaXNo, raw: AAH/}}",
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: app, namespace: other}, data: {color: green}}")
        .Put("/registry/secrets/default/hidden", "k8s:enc:secretbox:v1:key1:xxxx")
        .Put("/registry/secrets/default/odd", "odd");

    [Fact]
    public async Task Audit_shows_how_objects_are_stored_and_hides_their_values()
    {
        var result = await Store().RunAsync("audit-secrets");
        Assert.Equal(
            """
            NAMESPACE   NAME            TYPE     STORED                ENTRIES
            default     secret/db       Opaque   plain text            password, raw
            default     secret/hidden            secretbox, key key1
            default     secret/odd               <damaged>
            other       configmap/app            plain text            color

            In plain text: 1 of 3 secrets, 1 of 1 config maps

            """, string.Join('\n', result.Output.Split('\n').Select(line => line.TrimEnd())));
    }

    [Fact]
    public async Task Values_are_shown_on_request()
    {
        var result = await Store().RunAsync("audit-secrets", "--show-values", "-n", "default");
        Assert.Contains(@"password=swordfish, raw=\x00\x01\xff", result.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("configmap/app", result.Output, StringComparison.Ordinal);
        Assert.StartsWith(
            """{"namespace":"default","name":"secret/db","type":"Opaque","stored":"plain text","entries":["password","raw"]}""",
            (await Store().RunAsync("audit-secrets", "-o=json")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Prefix_without_keys_is_an_error()
    {
        Assert.Equal(1, (await Store().RunAsync("audit-secrets", "--prefix=/typo")).Code);
        Assert.Equal(0, (await Store().RunAsync("audit-secrets", "-n", "empty")).Code);
    }

    [Fact]
    public async Task String_data_is_listed()
    {
        var result = await RegistryStore.Of("{apiVersion: v1, kind: Secret, metadata: {name: s}, stringData: {a: word}}")
            .RunAsync("audit-secrets", "--show-values");
        Assert.Contains("a=word", result.Output, StringComparison.Ordinal);
    }
}
