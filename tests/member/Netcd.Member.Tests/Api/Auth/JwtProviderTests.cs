using System.Security.Cryptography;
using System.Text;
using Netcd.Api.Auth.Tokens;
using Netcd.TestKit;

namespace Netcd.Api.Tests.Auth;

public sealed class JwtProviderTests : IDisposable
{
    private static readonly string[] Names =
    [
        "HS256", "HS384", "HS512", "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512",
        "EdDSA",
    ];

    // All RSA algorithms use the same key, to test that a token is valid only for its own algorithm.
    private static readonly RSA SharedKey = RSA.Create(2048);

    private readonly string _directory = Directory.CreateTempSubdirectory("netcd-jwt").FullName;
    private readonly ManualTime _time = new();

    public static TheoryData<string> Algorithms => [.. Names];

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [MemberData(nameof(Algorithms))]
    public void A_token_is_valid_until_it_expires_and_only_unchanged(string algorithm)
    {
        var provider = Provider(algorithm);
        var token = provider.Issue("alice <&>"u8.ToArray(), 7, [])!;
        Assert.True(provider.TryIdentify(token, out var caller));
        Assert.Equal(("alice <&>", 7UL), (Encoding.UTF8.GetString(caller.Name!), caller.TokenRevision));
        var changed = token.ToArray();
        changed[^20] ^= 1;
        Assert.False(provider.TryIdentify(changed, out _));
        Assert.False(provider.TryIdentify([.. token, .. "=="u8], out _));
        Assert.False(provider.TryIdentify([.. token[..9], (byte)' ', .. token[9..]], out _));
        foreach (var other in Names.Where(other => other != algorithm))
        {
            Assert.False(Provider(other).TryIdentify(token, out _), other);
        }

        _time.Advance(TimeSpan.FromSeconds(299));
        Assert.True(provider.TryIdentify(token, out _));
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.False(provider.TryIdentify(token, out _));
    }

    [Fact]
    public void With_only_a_public_key_tokens_are_checked_but_not_issued()
    {
        var token = Provider("RS256").Issue("u"u8.ToArray(), 1, [])!;
        var verifier = Make($"jwt,pub-key={File("RS256.pub")},sign-method=RS256");
        Assert.True(verifier.TryIdentify(token, out _));
        Assert.Equal(
            "auth: token signing attempted with verify-only key",
            Assert.Throws<TokenException>(() => verifier.Issue("u"u8.ToArray(), 1, [])).Message);
    }

    [Theory]
    [InlineData("other",                               "auth: invalid auth options")]
    [InlineData("jwt",                                 "auth: invalid auth options")]
    [InlineData("jwt,sign-method=EdDSA",               "auth: missing key data")]
    [InlineData("jwt,sign-method=none",                "unsupported signing method: *jwt.signingMethodNone")]
    [InlineData("jwt,sign-method=RS256",               "auth: missing key data")]
    [InlineData("jwt,sign-method=HS256",               "auth: missing key data")]
    [InlineData("jwt,sign-method=ES256",               "auth: missing key data")]
    [InlineData("jwt,sign-method=RS257",               "auth: invalid auth options")]
    [InlineData("jwt,sign-method",                     "auth: invalid auth options")]
    [InlineData("jwt,sign-method=HS256,sign-method=x", "auth: invalid auth options")]
    [InlineData("jwt,sign-method=HS256,priv-key=/no",  "auth: invalid auth options: open /no: no such file or directory")]
    [InlineData("jwt,sign-method=HS256,ttl=x",         "auth: invalid auth options")]
    public void Flags_that_etcd_rejects_are_rejected(string specification, string message) =>
        Assert.Equal(message, Assert.Throws<TokenException>(() => Make(specification)).Message);

    [Fact]
    public void An_empty_private_key_is_rejected_even_with_a_valid_public_key()
    {
        Provider("RS256");
        System.IO.File.WriteAllBytes(File("empty.key"), []);
        Assert.Equal(
            $"auth: missing key data: {File("empty.key")} is empty",
            Assert.Throws<TokenException>(() => Make(
                $"jwt,pub-key={File("RS256.pub")},priv-key={File("empty.key")},sign-method=RS256")).Message);
    }

    [Fact]
    public void Keys_are_read_in_the_encodings_that_editors_use()
    {
        Provider("RS256");
        foreach (var name in new[] { "RS256.pub", "RS256.key" })
        {
            var text = System.IO.File.ReadAllText(File(name)).ReplaceLineEndings("\r\n");
            System.IO.File.WriteAllText(File("saved." + name), text, System.Text.Encoding.Unicode);
        }

        var saved = Make($"jwt,pub-key={File("saved.RS256.pub")},priv-key={File("saved.RS256.key")},sign-method=RS256");
        Assert.True(Provider("RS256").TryIdentify(saved.Issue("u"u8.ToArray(), 1, [])!, out _));
    }

    /// <summary>etcd checks its own tokens with the private key only.</summary>
    [Theory]
    [InlineData("RS256")]
    [InlineData("ES256")]
    public void A_public_key_of_another_pair_is_ignored_with_a_warning(string algorithm)
    {
        Provider(algorithm);
        using AsymmetricAlgorithm other =
            algorithm == "RS256" ? RSA.Create(2048) : ECDsa.Create(ECCurve.NamedCurves.nistP256);
        WriteKey("other", other);
        var warnings = new List<string>();
        var (publicFile, privateFile) = (File("other.pub"), File($"{algorithm}.key"));
        var mixed = Make($"jwt,pub-key={publicFile},priv-key={privateFile},sign-method={algorithm}", warnings.Add);
        Assert.True(mixed.TryIdentify(mixed.Issue("u"u8.ToArray(), 1, [])!, out _));
        Assert.Equal([$"auth: public and private keys don't match ({publicFile}, {privateFile})"], warnings);
    }

    [Fact]
    public void A_public_key_on_another_curve_is_rejected()
    {
        Provider("ES256");
        Provider("ES384");
        Assert.Equal(
            $"auth: public and private keys don't match ({File("ES384.pub")}, {File("ES256.key")})",
            Assert.Throws<TokenException>(() => Make(
                $"jwt,pub-key={File("ES384.pub")},priv-key={File("ES256.key")},sign-method=ES256")).Message);
    }

    [Theory]
    [InlineData("RS256", "RS256.pub", "the private key cannot sign with RS256")]
    [InlineData("PS384", "RS256.pub", "the private key cannot sign with PS384")]
    [InlineData("ES256", "ES256.pub", "the private key cannot sign with ES256")]
    [InlineData("ES384", "ES256.key", "key is invalid")]
    [InlineData("EdDSA", "EdDSA.pub", "key is not a valid Ed25519 private key")]
    [InlineData("RS256", "ES256.key", "")]
    public void A_key_that_cannot_sign_is_rejected_at_the_start(string algorithm, string file, string message)
    {
        Provider(file[..5]);
        var specification = $"jwt,priv-key={File(file)},sign-method={algorithm}";
        var refusal = Assert.Throws<TokenException>(() => Make(specification)).Message;
        Assert.StartsWith(message, refusal, StringComparison.Ordinal);
        Assert.EndsWith($"({File(file)})", refusal, StringComparison.Ordinal);
    }

    private ITokenProvider Provider(string algorithm)
    {
        if (!System.IO.File.Exists(File($"{algorithm}.key")))
        {
            WriteKeys(algorithm);
        }

        var publicKey = algorithm[0] == 'H' ? "" : $"pub-key={File($"{algorithm}.pub")},";
        return Make($"jwt,{publicKey}priv-key={File($"{algorithm}.key")},sign-method={algorithm},ttl=5m");
    }

    private ITokenProvider Make(string specification, Action<string>? warn = null) => TokenProviders.Of(
        specification, static text => text == "5m" ? TimeSpan.FromMinutes(5) : null, warn)(null!, _time);

    private string File(string name) => Path.Combine(_directory, name);

    private void WriteKeys(string algorithm)
    {
        if (algorithm[0] == 'H')
        {
            System.IO.File.WriteAllText(File($"{algorithm}.key"), algorithm);
            return;
        }

        if (algorithm == "EdDSA")
        {
            System.IO.File.WriteAllText(File($"{algorithm}.key"), Ed25519KeyTests.PrivateFile(Ed25519KeyTests.Seed));
            System.IO.File.WriteAllText(File($"{algorithm}.pub"), Ed25519KeyTests.PublicFile(Ed25519KeyTests.Point));
            return;
        }

        if (algorithm[0] != 'E')
        {
            WriteKey(algorithm, SharedKey);
            return;
        }

        using var key = ECDsa.Create(algorithm switch
        {
            "ES256" => ECCurve.NamedCurves.nistP256,
            "ES384" => ECCurve.NamedCurves.nistP384,
            _ => ECCurve.NamedCurves.nistP521,
        });
        WriteKey(algorithm, key);
    }

    private void WriteKey(string algorithm, AsymmetricAlgorithm key)
    {
        System.IO.File.WriteAllText(File($"{algorithm}.key"), key.ExportPkcs8PrivateKeyPem());
        System.IO.File.WriteAllText(File($"{algorithm}.pub"), key.ExportSubjectPublicKeyInfoPem());
    }
}
