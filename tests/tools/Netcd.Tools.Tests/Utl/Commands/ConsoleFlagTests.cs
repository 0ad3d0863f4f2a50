using Netcd.Utl.Tests.Support;

namespace Netcd.Utl.Tests.Commands;

public sealed class ConsoleFlagTests
{
    [Theory]
    [InlineData("--listen=0.0.0.0:2390",                              "so it needs TLS")]
    [InlineData("--listen=:2390",                                     "so it needs TLS")]
    [InlineData("--listen=[::]:2390",                                 "so it needs TLS")]
    [InlineData("--listen=192.0.2.1:2390",                            "so it needs TLS")]
    [InlineData("--listen=127.0.0.1",                                 "takes an IP address and a port")]
    [InlineData("--listen=127.0.0.1:65536",                           "takes an IP address and a port")]
    [InlineData("--listen=127.1:2390",                                "takes an IP address and a port")]
    [InlineData("--listen=::1:2390",                                  "takes an IP address and a port")]
    [InlineData("--listen=example.org:2390",                          "takes an IP address and a port")]
    [InlineData("--listen-cert=a.crt",                                "must be given together")]
    [InlineData("--listen-cert=/dev/null --listen-key=/dev/null",     "cannot use --listen-cert and --listen-key")]
    [InlineData("--listen-cert=missing.crt --listen-key=missing.key", "cannot use --listen-cert and --listen-key")]
    public async Task A_wrong_or_open_address_is_refused_before_the_store_is_opened(string flags, string message)
    {
        var (code, output, error) = await Tool.RunAsync(["console", "--from=missing", .. flags.Split(' ')]);
        Assert.Equal((128, ""), (code, output));
        Assert.Contains(message, error, StringComparison.Ordinal);
    }
}
