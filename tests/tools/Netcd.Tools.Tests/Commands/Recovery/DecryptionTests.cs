using System.Text;
using Netcd.Commands.Tests.Objects;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Recovery;

public sealed class DecryptionTests : IDisposable
{
    private readonly EncryptedValues _values = new();

    [Theory]
    [InlineData("secrets", "password: aHVudGVyMg==")]
    [InlineData("configmaps", "password: hunter2")]
    [InlineData("podtemplates", "image: hunter2")]
    public async Task Values_of_a_real_API_server_are_decrypted_and_encrypted_again(string resource, string line)
    {
        var key = $"/registry/{resource}/default/db";
        var store = new FakeStore().Put(key, EncryptedValues.Of(resource));
        var result = await store.RunAsync("get", resource, "-o=yaml", _values.Flag());
        Assert.Equal((0, ""), (result.Code, result.Error));
        Assert.Contains(line, result.Output, StringComparison.Ordinal);

        var config = EncryptionConfig.Parse("file", EncryptedValues.Config);
        var stored = config.Decrypt((await store.FindAsync(Encoding.UTF8.GetBytes(key), 0, default))!);
        var again = config.WriterOf(resource, "")!.Encrypt(stored.Key.Span, stored.Decrypted.Span);
        Assert.NotEqual(stored.Value.ToArray(), again);
        Assert.Equal(stored.Decrypted.ToArray(), config.Decrypt(stored with { Value = again }).Decrypted.ToArray());
    }

    [Theory]
    [InlineData("secrets", "AAECAw", "BAECAw", "the aescbc key \"key1\" in")]
    [InlineData("configmaps", "MDEyMzQ1Njc4OWFiY2RlZg", "NDEyMzQ1Njc4OWFiY2RlZg", "the key is wrong")]
    [InlineData("podtemplates", "ZjAxMjM0", "ZjAxMjM1", "the key is wrong")]
    [InlineData("secrets", "key1", "key2", "it needs the aescbc key \"key1\", which")]
    public async Task A_wrong_or_missing_key_is_an_error(string resource, string text, string other, string error)
    {
        var store = new FakeStore().Put($"/registry/{resource}/default/db", EncryptedValues.Of(resource));
        var flag = _values.Flag(EncryptedValues.Config.Replace(text, other, StringComparison.Ordinal));
        foreach (var format in new[] { "table", "yaml" })
        {
            var result = await store.RunAsync("get", resource, "-o", format, flag);
            Assert.Equal(1, result.Code);
            Assert.Contains(error, result.Error, StringComparison.Ordinal);
            Assert.DoesNotContain("kind:", result.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_check_lists_a_value_that_it_cannot_decrypt()
    {
        var value = EncryptedValues.Of("configmaps");
        value[^1] ^= 1;
        var store = RegistryStore.Of("{apiVersion: v1, kind: Namespace, metadata: {name: other}}")
            .Put("/registry/configmaps/default/db", value);
        var result = await store.RunAsync("check", _values.Flag());
        Assert.Equal((1, ""), (result.Code, result.Error));
        Assert.Matches("undecryptable +default +configmaps/db .*the value is damaged", result.Output);
        Assert.DoesNotContain("No problems", result.Output, StringComparison.Ordinal);
        Assert.Equal(new CommandResult(0, "No problems in 1 objects\n", ""), await store.RunAsync("check", "-n=other", _values.Flag()));
    }

    [Fact]
    public async Task A_value_of_a_KMS_plugin_is_an_error()
    {
        var result = await new FakeStore().Put("/registry/secrets/default/db", "k8s:enc:kms:v2:vault:123")
            .RunAsync("get", "secrets", _values.Flag());
        Assert.Equal(1, result.Code);
        Assert.Contains("the KMS plugin \"vault\"", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("secrets")]
    [InlineData("configmaps")]
    [InlineData("podtemplates")]
    public void A_value_that_is_cut_off_is_not_decrypted(string resource)
    {
        var config = EncryptionConfig.Parse("file", EncryptedValues.Config);
        var (key, value) = (Encoding.UTF8.GetBytes($"/registry/{resource}/default/db"), EncryptedValues.Of(resource));
        for (var length = 8; length < 70; length++)
        {
            Assert.NotNull(config.Decrypt(new StoredKey(key, value.AsMemory(0, length), 1, 1, 1, 0)).DecryptionProblem);
        }
    }

    [Theory]
    [InlineData("EncryptionConfiguration", "Pod", "kind: must be EncryptionConfiguration")]
    [InlineData("AAECAw", "_AECAw", "keys[0].secret")]
    [InlineData(EncryptedValues.CbcKey, "AAAA", "resources[0].providers[0].aescbc.keys[0].secret: has 3 bytes")]
    [InlineData("aesgcm", "rot13", "resources[1].providers[0]: must have exactly one of")]
    [InlineData("providers", "provider", "resources[0].providers: must be a list")]
    public async Task A_mistake_in_the_file_is_named_without_the_key(string text, string other, string error)
    {
        var config = EncryptedValues.Config.Replace(text, other, StringComparison.Ordinal);
        var result = await new FakeStore().RunAsync("get", "secrets", _values.Flag(config));
        Assert.Equal(3, result.Code);
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("QFBgcI", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_audit_still_reports_a_decrypted_value_as_encrypted()
    {
        var result = await new FakeStore().Put("/registry/secrets/default/db", EncryptedValues.Of("secrets"))
            .RunAsync("audit-secrets", "--show-values", _values.Flag());
        Assert.Matches("aescbc, key key1 +password=hunter2", result.Output);
        Assert.Contains("0 of 1 secrets", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_comparison_shows_the_fields_of_a_decrypted_secret_and_hides_the_values()
    {
        var result = await new FakeStore().Put("/registry/secrets/default/db", EncryptedValues.Of("secrets"))
            .PutObject("{apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: bmV3}}")
            .RunAsync("diff", "--rev=2..3", _values.Flag());
        Assert.Contains("data.password: \"*** (before)\" -> \"*** (after)\"", result.Output, StringComparison.Ordinal);
    }

    public void Dispose() => _values.Dispose();
}
