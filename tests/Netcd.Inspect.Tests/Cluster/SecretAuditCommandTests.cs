using Netcd.Inspect.Cluster.Audit;
using Netcd.Kubernetes;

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
    public async Task Plain_values_in_older_revisions_are_found_until_they_are_compacted()
    {
        var store = Store()
            .Put("/registry/secrets/default/db", "k8s:enc:aescbc:v1:key1:xxxx")
            .Put("/registry/configmaps/other/app", "k8s:enc:aescbc:v1:key1:xxxx");
        foreach (var compacted in new[] { 0, 5 })
        {
            var result = await store.Compact(compacted).RunAsync("audit-secrets", "--show-values");
            Assert.Matches("secret/db +Opaque +plain text in older revisions +password=swordfish", result.Output);
            Assert.Contains("Earlier values in plain text: 1 secret, 1 config map.", result.Output, StringComparison.Ordinal);
            Assert.Contains("etcdctl defrag", result.Output, StringComparison.Ordinal);
        }

        var after = await store.Compact(7).RunAsync("audit-secrets");
        Assert.EndsWith("In plain text: 0 of 3 secrets, 0 of 1 config maps\n", after.Output, StringComparison.Ordinal);
        Assert.StartsWith("Not searched: the members' free pages and logs.", after.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_is_found_once_and_whole_at_every_border_of_the_buffer()
    {
        var secret = RegistryStore.Parse("{apiVersion: v1, kind: Secret, metadata: {name: s}, data: {a: AAAA}}");
        byte[][] values =
        [
            ObjectWriter.Write(secret, ValueEncoding.Protobuf, KindTable.BuiltIn)[..^4],
            [.. """{"kind":"Secret","apiVersion":"v1","data":{"a":"}"}}"""u8],
        ];
        var (buffer, file) = (new byte[PlainCopy.BytesMax * 2], new byte[PlainCopy.BytesMax * 3]);
        foreach (var value in values)
        {
            foreach (var shift in new[] { -value.Length, -20, -1, 0, 1 })
            {
                int[] starts = [0, PlainCopy.BytesMax + shift, buffer.Length + shift, file.Length - value.Length];
                Array.Clear(file);
                Array.ForEach(starts, start => value.CopyTo(file, start));
                using var source = new MemoryStream(file);
                Assert.Equal(
                    starts.Select(_ => value), PlainCopy.FindAll(source, buffer, _ => { }).Select(copy => copy.Bytes.ToArray()));
            }
        }
    }

    [Fact]
    public async Task String_data_is_listed()
    {
        var result = await RegistryStore.Of("{apiVersion: v1, kind: Secret, metadata: {name: s}, stringData: {a: word}}")
            .RunAsync("audit-secrets", "--show-values");
        Assert.Contains("a=word", result.Output, StringComparison.Ordinal);
    }
}
