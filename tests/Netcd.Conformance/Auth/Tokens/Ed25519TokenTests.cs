using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Auth.Tokens;

/// <summary>Ed25519 needs the system's OpenSSL, which the published server loads when it starts.</summary>
public sealed class Ed25519TokenTests
{
    [Fact]
    public async Task The_published_server_signs_and_checks_tokens_with_Ed25519()
    {
        using var directory = new TemporaryDirectory();
        var (secret, open) = (directory.File("jwt.key"), directory.File("jwt.pub"));
        await MakeAsync("genpkey", "-algorithm", "ed25519", "-out", secret);
        await MakeAsync("pkey", "-in", secret, "-pubout", "-out", open);
        await using var server = await EtcdServer.StartAsync(
            ServerKind.Netcd, directory.File("data"), "--bcrypt-cost=4",
            $"--auth-token=jwt,pub-key={open},priv-key={secret},sign-method=EdDSA,ttl=10m");
        using var client = new V3Client(server.ClientUrl);
        var auth = new AuthCalls(client);
        await auth.EnableAsync();
        Assert.Equal("OK", await auth.PutAsync("k"));

        // Change the first character of the signature, because the last one contains unused bits.
        var dot = auth.Token!.LastIndexOf('.') + 1;
        var other = auth.Token[dot] == 'A' ? 'B' : 'A';
        auth.Token = $"{auth.Token[..dot]}{other}{auth.Token[(dot + 1)..]}";
        Assert.Contains("invalid auth token", await auth.PutAsync("k"), StringComparison.Ordinal);
    }

    private static async Task MakeAsync(params string[] arguments)
    {
        var made = await ProcessRunner.RunAsync("openssl", arguments);
        Assert.True(made.ExitCode == 0, made.Error);
    }
}
