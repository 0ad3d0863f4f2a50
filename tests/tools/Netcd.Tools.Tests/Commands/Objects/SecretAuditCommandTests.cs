using Netcd.Commands.Objects;
using Netcd.Inspect.Cluster.Audit;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Tests;
using Netcd.Kubernetes;

namespace Netcd.Commands.Tests.Objects;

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

            In plain text: 2 of 3 secrets, 1 of 1 config maps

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
            Assert.Contains("etcdctl reclaim --erase", result.Output, StringComparison.Ordinal);
        }

        var after = await store.Compact(7).RunAsync("audit-secrets");
        Assert.EndsWith("In plain text: 1 of 3 secrets, 0 of 1 config maps\n", after.Output, StringComparison.Ordinal);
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

    [Theory]
    [InlineData(ValueEncoding.Protobuf)]
    [InlineData(ValueEncoding.Json)]
    public async Task A_truncated_secret_is_plain_text_and_not_its_own_earlier_copy(ValueEncoding encoding)
    {
        const string Key = "/registry/secrets/default/s";
        var whole = encoding == ValueEncoding.Json
            ? [.. """{"kind":"Secret","apiVersion":"v1","metadata":{"name":"s"},"data":{"a":"c3dvcmRmaXNo"},"type":"Opaque"}"""u8]
            : ObjectWriter.Write(
                RegistryStore.Parse("{apiVersion: v1, kind: Secret, metadata: {name: s}, type: Opaque, data: {a: c3dvcmRmaXNo}}"),
                encoding,
                KindTable.BuiltIn);
        var cut = whole[..^12];
        var store = new FakeStore().Put(Key, cut);
        Assert.EndsWith("In plain text: 1 of 1 secrets, 0 of 0 config maps\n", await AuditAsync([.. cut, .. new byte[50]]), StringComparison.Ordinal);
        Assert.Contains("plain text in unused pages", await AuditAsync([.. cut, .. new byte[50], .. whole]), StringComparison.Ordinal);
        store.Put(Key, "k8s:enc:aescbc:v1:key1:xxxx");
        Assert.Matches("plain text in older revisions *\n", await AuditAsync([.. cut, .. new byte[50]]));

        async Task<string> AuditAsync(byte[] file) =>
            (await CommandResult.RunAsync(open => KubernetesCommands.Create(open), new FileStore(store, file), "k8s", "audit-secrets")).Output;
    }

    [Fact]
    public async Task String_data_is_listed()
    {
        var result = await RegistryStore.Of("{apiVersion: v1, kind: Secret, metadata: {name: s}, stringData: {a: word}}")
            .RunAsync("audit-secrets", "--show-values");
        Assert.Contains("a=word", result.Output, StringComparison.Ordinal);
    }

    private sealed class FileStore(FakeStore store, byte[] file) : IStoreReader, IRawStore
    {
        public string Name => store.Name;

        public IEnumerable<RawFile> RawFiles(CancellationToken cancellation) =>
            [new(RawFileRole.Database, Name, () => Task.FromResult<Stream>(new MemoryStream(file)))];

        public ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation) => store.GetStateAsync(cancellation);

        public IAsyncEnumerable<StoredKey> ReadKeysAsync(KeySpan span, long revision, bool withValues, CancellationToken cancellation) =>
            store.ReadKeysAsync(span, revision, withValues, cancellation);

        public IAsyncEnumerable<KeyChange> ReadChangesAsync(KeySpan span, long first, long last, CancellationToken cancellation) =>
            store.ReadChangesAsync(span, first, last, cancellation);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
